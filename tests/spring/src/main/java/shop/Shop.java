package shop;

import static org.springframework.security.config.Customizer.withDefaults;

import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A typical service, which knows nothing of Starling. */
@SpringBootApplication
@EnableCaching
public class Shop {
  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @RestController
  static class Pages {
    private final AtomicInteger lookups = new AtomicInteger();

    @GetMapping({"/hello", "/public"})
    public String hello() {
      return "hello";
    }

    @GetMapping("/price")
    @Cacheable("prices")
    public String price(@RequestParam String item) {
      return item + " " + lookups.incrementAndGet();
    }
  }

  @Service
  @Profile("!reactive")
  static class Orders {
    private final JdbcTemplate database;

    Orders(JdbcTemplate database) {
      this.database = database;
      database.execute("CREATE TABLE orders (item VARCHAR(20))");
    }

    @Transactional
    public int add(String item) {
      database.update("INSERT INTO orders VALUES (?)", item);
      if (item.equals("refused")) {
        throw new IllegalStateException("rolls back");
      }
      return database.queryForObject("SELECT COUNT(*) FROM orders", Integer.class);
    }
  }

  @RestController
  @Profile("!reactive")
  record OrderPages(Orders orders) {
    @GetMapping("/order")
    String order(@RequestParam String item) {
      return "orders: " + orders.add(item);
    }
  }

  @Configuration
  @Profile("own-chain")
  static class OwnChain {
    @Bean
    SecurityFilterChain chain(HttpSecurity http) throws Exception {
      return http.authorizeHttpRequests(
              all ->
                  all.requestMatchers("/public", "/livez", "/readyz")
                      .permitAll()
                      .anyRequest()
                      .authenticated())
          .httpBasic(withDefaults())
          .build();
    }
  }
}
