package dev.starling.deployment;

/** What uses the service while the steps run. */
interface Clients {
  /** Waits until the work that is under way has an outcome, and all instances agree on the data. */
  void awaitAgreement();
}
