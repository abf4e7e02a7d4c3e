package dev.starling.erldist.node;

/** Thrown when a call to another process or node fails; the subclass gives the reason. */
public abstract sealed class CallException extends Exception
    permits CallTimeoutException,
        NoProcessException,
        NodeDownException,
        ProcessExitException,
        RemoteErrorException,
        SpawnRefusedException {
  private static final long serialVersionUID = 1L;

  CallException(String message) {
    super(message);
  }
}
