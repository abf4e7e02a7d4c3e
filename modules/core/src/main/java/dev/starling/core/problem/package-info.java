/**
 * The lasting problems of a node, and the observers that report them. A problem only informs users:
 * it is reported while its cause lasts, and their number is bounded.
 */
package dev.starling.core.problem;
