/** Public types: values, configuration, snapshots and events. */
@NullMarked
package dev.starling.core.api;

import org.jspecify.annotations.NullMarked;
