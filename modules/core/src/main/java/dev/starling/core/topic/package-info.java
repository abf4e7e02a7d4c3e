/** Topics: messages to the members whose labels say that they subscribe. */
@NullMarked
package dev.starling.core.topic;

import org.jspecify.annotations.NullMarked;
