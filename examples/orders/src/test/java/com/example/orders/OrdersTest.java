package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.simple.JdbcClient;

/** In a test, the node is a swarm of its own. */
@SpringBootTest(properties = {"spring.datasource.url=jdbc:h2:mem:orders", "orders.cron=-"})
class OrdersTest {
  @Autowired Shipping shipping;
  @Autowired Prices prices;
  @Autowired JdbcClient database;
  @Autowired CaffeineCacheManager caches;
  @Autowired MeterRegistry meters;
  @Autowired LockRegistry locks;

  @Test
  void threadsThatCompeteShipAnOrderOnce() throws Exception {
    Callable<Object> ship =
        () -> {
          shipping.ship(7);
          return "shipped";
        };
    ExecutorService threads = Executors.newFixedThreadPool(2);
    for (Future<Object> call : threads.invokeAll(Collections.nCopies(2, ship))) {
      call.get();
    }
    threads.shutdown();
    assertThat(database.sql("select * from shipments where id = 7").query().listOfRows())
        .hasSize(1);
  }

  @Test
  void theCacheFollowsChangesAndHasMetrics() {
    prices.set(1, 100);
    assertThat(prices.of(1)).isEqualTo(prices.of(1)).isEqualTo(100);
    assertThat(meters.get("cache.gets").tag("result", "hit").functionCounter().count()).isOne();
    prices.set(1, 200);
    assertThat(caches.getCache("prices").get(1)).isNull();
    assertThat(prices.of(1)).isEqualTo(200);
  }

  @Test
  void springIntegrationHasTheSameLocks() throws Exception {
    Lock lock = locks.obtain("order-8");
    lock.lock();
    try {
      shipping.ship(8);
      assertThat(CompletableFuture.supplyAsync(lock::tryLock).get()).isFalse();
    } finally {
      lock.unlock();
    }
  }
}
