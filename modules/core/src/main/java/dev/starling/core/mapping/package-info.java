/**
 * What a node needs of the conversion between objects and values, and what is no API for programs.
 */
@NullMarked
package dev.starling.core.mapping;

import org.jspecify.annotations.NullMarked;
