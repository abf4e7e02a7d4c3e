/** The one module that applications require: the API and the discovery strategies. */
module dev.starling {
  requires transitive dev.starling.discovery;
  requires transitive dev.starling.swarm;
}
