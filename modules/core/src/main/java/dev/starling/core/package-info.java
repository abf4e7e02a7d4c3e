/**
 * A node as one state machine: inputs carry their time, and effects go to the interfaces in {@code
 * port}.
 */
package dev.starling.core;
