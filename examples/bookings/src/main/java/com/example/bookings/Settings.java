package com.example.bookings;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** {@code application.properties} explains these. */
@ConfigurationProperties("bookings")
record Settings(int limit, Duration window, Duration claimTime, Duration retention) {}
