/** The log of a node. */
@NullMarked
package dev.starling.app.cli.log;

import org.jspecify.annotations.NullMarked;
