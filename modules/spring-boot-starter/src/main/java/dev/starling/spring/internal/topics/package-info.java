/** Subscribes the methods with {@code @TopicListener} for as long as the application runs. */
@NullMarked
package dev.starling.spring.internal.topics;

import org.jspecify.annotations.NullMarked;
