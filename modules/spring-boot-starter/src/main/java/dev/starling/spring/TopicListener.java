package dev.starling.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Subscribes a method of a singleton bean to a {@link dev.starling.swarm.Topic}.
 *
 * <pre>{@code
 * @TopicListener("evictions")
 * void evict(String key) {
 *   cache.remove(key);
 * }
 *
 * @TopicListener("evictions")
 * void clear(TopicEvent.Missed<?> gap) {
 *   cache.clear();
 * }
 * }</pre>
 *
 * <p>The method returns {@code void} and has one parameter: the value, a {@link
 * dev.starling.swarm.TopicEvent.Message} with its sender, or a {@link
 * dev.starling.swarm.TopicEvent}, which also reports missed messages. It gets one message at a
 * time, from before the web server starts until after it has stopped.
 *
 * <p>A method with a parameter {@link dev.starling.swarm.TopicEvent.Missed} is called whenever
 * another listener of its bean for that topic may have missed messages. If the bean learns of gaps
 * in neither way, they are logged as warnings.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface TopicListener {
  /** The name of the topic; may contain placeholders. */
  String value();

  /**
   * The name of a bean of type {@link dev.starling.core.api.Codec} that reads the values. Needed
   * for types that {@link dev.starling.core.api.Value} does not list.
   */
  String codec() default "";
}
