package dev.starling.swarm.internal.host;

import java.util.List;

/** The context of a strategy whose protocol prescribes how a key is derived from the cookie. */
public interface CookieSource {
  /** Returns the cookies that are valid now, in UTF-8. The first is the one to send with. */
  List<byte[]> cookiesInUtf8();
}
