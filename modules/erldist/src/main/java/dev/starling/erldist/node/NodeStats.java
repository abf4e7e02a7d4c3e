package dev.starling.erldist.node;

/**
 * Counters of problems since the node was created. They never decrease.
 *
 * @param unknownOperations control operations that this node does not support; ignored
 * @param malformedOperations known control operations with invalid arguments; ignored
 * @param undeliverableMessages messages to a process, name, alias or node that does not exist
 * @param lostMessages messages from other nodes that were too large, nested too deeply, or not
 *     valid terms
 * @param refusedAtLimit requests that were refused because a table or queue of {@link NodeLimits}
 *     was full
 * @param failedHandlers exceptions from a user's handlers, listeners and functions
 * @param restartedProcesses processes that the node requires and that were restarted after a peer
 *     or an error had ended them
 */
public record NodeStats(
    long unknownOperations,
    long malformedOperations,
    long undeliverableMessages,
    long lostMessages,
    long refusedAtLimit,
    long failedHandlers,
    long restartedProcesses) {
  static NodeStats of(AnomalyCounters anomalies) {
    return new NodeStats(
        anomalies.total(Anomaly.UNKNOWN_OPERATION),
        anomalies.total(Anomaly.MALFORMED_OPERATION),
        anomalies.total(Anomaly.UNDELIVERABLE),
        anomalies.total(Anomaly.LOST),
        anomalies.total(Anomaly.LIMIT_REACHED),
        anomalies.total(Anomaly.HANDLER_FAILED),
        anomalies.total(Anomaly.RESTARTED));
  }
}
