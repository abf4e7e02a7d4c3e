/**
 * Turns the environment of an application into the settings of its node, and words errors in terms
 * of properties.
 */
@NullMarked
package dev.starling.spring.internal.settings;

import org.jspecify.annotations.NullMarked;
