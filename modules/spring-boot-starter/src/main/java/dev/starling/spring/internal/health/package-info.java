/**
 * Shows the state of the node to Actuator, as health, probe groups and metrics. It only reads the
 * node.
 */
@NullMarked
package dev.starling.spring.internal.health;

import org.jspecify.annotations.NullMarked;
