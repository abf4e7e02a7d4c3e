/** The HTTP API, dashboard and metrics of a program that runs a node. */
@NullMarked
package dev.starling.server;

import org.jspecify.annotations.NullMarked;
