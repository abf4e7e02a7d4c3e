package com.example.bookings;

import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.put;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.header;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.jsonPath;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.ResultActions;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;

/** In a test, the node is a swarm of its own. */
@SpringBootTest
class ApiTest {
  private final MockMvc http;

  ApiTest(@Autowired WebApplicationContext context) {
    http = MockMvcBuilders.webAppContextSetup(context).build();
  }

  private ResultActions open(String show, int seats) throws Exception {
    return http.perform(put("/shows/{show}?seats={seats}&ends=2100-01-01T22:00:00Z", show, seats));
  }

  private ResultActions book(String show, String key) throws Exception {
    return http.perform(
        post("/shows/{show}/bookings", show)
            .header("Tenant", "acme")
            .header("Idempotency-Key", key));
  }

  @Test
  void aShowSellsItsSeatOnce() throws Exception {
    open("opera", 1).andExpect(status().isOk());
    book("opera", "k1").andExpectAll(status().isCreated(), jsonPath("$.seat").value(1));
    open("opera", 1).andExpect(status().isOk());
    book("opera", "k1")
        .andExpectAll(jsonPath("$.seat").value(1), header().string("Idempotent-Replayed", "true"));
    book("opera", "k2").andExpect(status().isGone());
    open("opera", 2).andExpect(status().isConflict());
  }

  @Test
  void badRequestsAreRefused() throws Exception {
    open("arena", Show.MAX_SEATS + 1).andExpect(status().isBadRequest());
    book("opera", "k".repeat(200)).andExpect(status().isBadRequest());
    book("ballet", "k3")
        .andExpectAll(status().isNotFound(), jsonPath("$.detail").value("there is no show ballet"));
  }
}
