package com.example.orders;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** Ordinary caching. One property makes its evictions reach all instances. */
@RestController
class Prices {
  private final JdbcClient database;

  Prices(JdbcClient database) {
    this.database = database;
  }

  @GetMapping("/prices/{item}")
  @Cacheable("prices")
  public int of(@PathVariable int item) {
    return database
        .sql("select cents from prices where item = ?")
        .param(item)
        .query(Integer.class)
        .optional()
        .orElse(0);
  }

  @PutMapping("/prices/{item}/{cents}")
  @CacheEvict(cacheNames = "prices", key = "#item")
  @Transactional
  public void set(@PathVariable int item, @PathVariable int cents) {
    database.sql("merge into prices key (item) values (?, ?)").params(item, cents).update();
  }
}
