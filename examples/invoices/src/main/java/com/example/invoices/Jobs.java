package com.example.invoices;

import dev.starling.spring.CommanderGate;
import dev.starling.spring.CommanderOnly;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** The two ways to run a job on one instance. */
@Component
class Jobs {
  private final Ledger ledger;

  Jobs(Ledger ledger) {
    this.ledger = ledger;
  }

  /** Runs on the instance that asks first. The minimum keeps out those that ask a little later. */
  @Scheduled(cron = "${invoices.cron}")
  @SchedulerLock(name = "invoices", lockAtLeastFor = "6s")
  void sendInvoices() {
    work("invoices", "");
  }

  /** Runs on the leader. A database would use the token to refuse writes of an earlier leader. */
  @Scheduled(cron = "${invoices.cron}")
  @CommanderOnly
  void writeReport() {
    work("report", " with token " + CommanderGate.term().token());
  }

  private void work(String job, String detail) {
    ledger.add(job + " begins" + detail);
    try {
      Thread.sleep(1_000); // Stands for the real work.
      ledger.add(job + " ends");
    } catch (InterruptedException e) {
      ledger.add(job + " ends early");
      Thread.currentThread().interrupt();
    }
  }
}
