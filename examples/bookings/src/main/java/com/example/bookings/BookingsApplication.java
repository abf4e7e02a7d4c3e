package com.example.bookings;

import java.time.InstantSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Needs no Redis: the instances keep the seats, idempotency keys, limits and flags themselves. */
@SpringBootApplication
@EnableConfigurationProperties(Settings.class)
@EnableScheduling
public class BookingsApplication {
  public static void main(String[] args) {
    SpringApplication.run(BookingsApplication.class, args);
  }

  @Bean
  InstantSource clock() {
    return InstantSource.system();
  }

  @Bean
  Payments payments() {
    return request -> Thread.sleep(200); // Stands for the call of a payment provider.
  }
}
