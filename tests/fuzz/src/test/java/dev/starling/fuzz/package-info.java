/**
 * Fuzzes the parsers of Starling. A target that needs package-private classes is in the package of
 * its parser.
 */
@NullMarked
package dev.starling.fuzz;

import org.jspecify.annotations.NullMarked;
