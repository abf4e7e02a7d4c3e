/** What a node needs to convert and print objects and values, and what is no API for programs. */
@NullMarked
package dev.starling.core.mapping;

import org.jspecify.annotations.NullMarked;
