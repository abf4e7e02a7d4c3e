package com.example.orders;

import dev.starling.core.api.LockException;
import dev.starling.spring.CommanderOnly;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** One instance takes orders, and all compete to ship them. */
@Component
class Jobs {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

  private final JdbcClient database;
  private final Shipping shipping;

  Jobs(JdbcClient database, Shipping shipping) {
    this.database = database;
    this.shipping = shipping;
  }

  @Scheduled(cron = "${orders.cron}")
  @CommanderOnly
  void takeOrders() {
    database.sql("insert into orders (taken) select now() from system_range(1, 5)").update();
  }

  @Scheduled(fixedDelay = 500)
  void shipOrders() throws InterruptedException {
    List<Long> open =
        database
            .sql("select id from orders except select id from shipments order by id limit 20")
            .query(Long.class)
            .list();
    for (long id : open) {
      try {
        shipping.ship(id);
      } catch (LockException e) {
        LOG.info("the order {} is left for later: {}", id, e.getMessage());
      }
    }
  }
}
