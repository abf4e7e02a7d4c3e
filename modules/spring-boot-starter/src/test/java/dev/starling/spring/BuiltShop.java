package dev.starling.spring;

import dev.starling.swarm.Outbox;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;

/** The application of {@link BuildPhasesTest}. It prints what it does, and ends. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({
  SslAutoConfiguration.class,
  SwarmAutoConfiguration.class,
  SwarmActuatorAutoConfiguration.class,
  SwarmLockAutoConfiguration.class,
  SwarmCacheAutoConfiguration.class,
  SwarmHttpAutoConfiguration.class,
  DisabledAutoConfiguration.class
})
@Import(BuiltShop.Job.class)
public class BuiltShop {
  static class Job implements SmartInitializingSingleton {
    @Override
    @CommanderOnly
    public void afterSingletonsInstantiated() {
      System.out.println("WORK of the job");
    }
  }

  /** Uses the node in all the ways in which a bean can do that during the start. */
  @Bean
  @Profile("eager")
  String eager(Swarm swarm) throws InterruptedException {
    CountDownLatch tasks = new CountDownLatch(3);
    Runnable work =
        () -> {
          System.out.println("WORK of a task");
          tasks.countDown();
        };
    swarm.topology().whileCommander(term -> work.run());
    swarm.singleton("one", term -> work.run());
    swarm.shards("devices", 1).whileOwner((shard, term) -> work.run());
    swarm.lock("migration").acquire(Duration.ofSeconds(30)).close();
    swarm.counter("starts").add(1).toCompletableFuture().join();
    System.out.println("all tasks have run: " + tasks.await(1, TimeUnit.SECONDS));
    System.out.println("NODE " + swarm.self().name());
    return "eager";
  }

  @Bean
  @Profile("ordering")
  String ordering(Swarm swarm) {
    Outbox outbox = swarm.outbox();
    swarm.comms().onMessage(message -> System.out.println("WORK of a handler"));
    Duration day = Duration.ofDays(1);
    long ids =
        Stream.of(
                outbox.send("truck@fleet", "go", day),
                outbox.send("truck@fleet", "go", day, "order-1"),
                outbox.send("*@*", "go", day))
            .map(id -> id.toCompletableFuture().join())
            .distinct()
            .count();
    System.out.println(ids + " ACCEPTED, " + outbox.pending().size() + " pending");
    return "ordering";
  }

  @Bean
  @Profile("customized")
  SwarmBuilderCustomizer customizer() {
    return builder -> builder.rightsFile(Path.of("/absent/rights"));
  }

  @Bean
  @Profile("own")
  Swarm ownSwarm() {
    throw new IllegalStateException("needs a secret");
  }

  @Bean
  @Profile("failing")
  String failing(Swarm swarm) {
    throw new IllegalStateException("a bean fails beside " + swarm.self().name());
  }

  /** AOT processing creates this bean, too. */
  @Bean
  @Profile("processing")
  static BeanFactoryPostProcessor processing() {
    return beans -> {
      if (Boolean.getBoolean("spring.aot.processing")) {
        System.out.println("NODE " + beans.getBean(Swarm.class).self().name());
      }
    };
  }

  public static void main(String[] args) {
    try (var context = SpringApplication.run(BuiltShop.class, args)) {
      System.out.println("STARTED with " + context.getBeanNamesForType(Swarm.class).length);
    }
  }
}
