package dev.starling.core.restricted.base;

import dev.starling.core.message.FeedMessage;
import dev.starling.core.restricted.Scope;

/** A feed that a leaf has asked for. Equal only to itself, since a leaf can repeat a request. */
final class FeedRequest {
  final String node;
  final Scope scope;
  final FeedMessage.Open open;
  final GrantedKeys keys;

  FeedRequest(String node, Scope scope, FeedMessage.Open open, GrantedKeys keys) {
    this.node = node;
    this.scope = scope;
    this.open = open;
    this.keys = keys;
  }
}
