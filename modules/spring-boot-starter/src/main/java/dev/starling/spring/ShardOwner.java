package dev.starling.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean for each shard that this instance owns, as {@link
 * dev.starling.swarm.Shards#whileOwner} does.
 *
 * <pre>{@code
 * @ShardOwner(group = "devices", count = 64)
 * void poll(int shard, TaskTerm term) throws InterruptedException {
 *   while (term.isCurrent()) {
 *     store.save(read(shard), term.token());
 *     term.sleep(Duration.ofSeconds(1));
 *   }
 * }
 * }</pre>
 *
 * <p>The method returns {@code void} and has these two parameters. It starts after the lifecycle
 * beans that its bean depends on, and is interrupted and awaited before they stop. With {@code
 * starling.enabled=false} the instance owns all shards.
 *
 * <p>Do not put it into a bean with {@code RefreshScope}; the start warns of that. A refresh waits
 * for all running calls of the bean, and this method runs for as long as the instance owns the
 * shard. Move it to a singleton that reads its settings from the scoped bean.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ShardOwner {
  /** The name of the group; may contain placeholders. */
  String group();

  /** The number of shards: 1 to 1,024, and the same on all instances. */
  int count();
}
