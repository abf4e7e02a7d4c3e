package com.example.orders;

import dev.starling.spring.CurrentLock;
import dev.starling.spring.SwarmLock;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Checks and then writes. No constraint of the database prevents a second shipment. */
@Service
class Shipping {
  private final JdbcClient database;

  Shipping(JdbcClient database) {
    this.database = database;
  }

  // Shorter than a failover, because the caller tries again. Otherwise, wait for 30s.
  @SwarmLock(value = "'order-' + #id", waitFor = "2s")
  @Transactional
  public void ship(long id) throws InterruptedException {
    if (database
        .sql("select id from shipments where id = ?")
        .param(id)
        .query()
        .listOfRows()
        .isEmpty()) {
      Thread.sleep(500); // Stands for the real work.
      database
          .sql("insert into shipments values (?, ?)")
          .params(id, CurrentLock.token().sortable())
          .update();
    }
  }
}
