package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.LimitCounters;
import dev.starling.server.http.view.LinkView;
import dev.starling.server.http.view.NodeView;
import dev.starling.server.http.view.PeerView;
import dev.starling.server.http.view.TopologyJson;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** All endpoints of the HTTP interface. */
public final class Endpoints {
  private static final String PREFIX = "/api/v1";
  private static final String PARAMETER = "{";

  private final List<Route> routes;

  public Endpoints(NodeHandle node, EventsEndpoint events, LimitCounters limits) {
    List<Endpoint> endpoints = new ArrayList<>();
    endpoints.add(
        new JsonEndpoint(
            PREFIX + "/node", () -> NodeView.of(node.swarm(), System.currentTimeMillis())));
    endpoints.add(
        new JsonEndpoint(PREFIX + "/nodes", () -> PeerView.all(node.swarm(), node.processes())));
    endpoints.add(new ConnectEndpoint(PREFIX + "/connect", node));
    endpoints.add(
        new JsonEndpoint(PREFIX + "/topology", () -> TopologyJson.of(node.swarm().topology())));
    endpoints.add(new PromoteEndpoint(PREFIX + "/topology/promote", node));
    endpoints.addAll(VotersEndpoint.all(node));
    endpoints.addAll(LocksEndpoint.all(node));
    endpoints.add(new OverlayEndpoint(node));
    endpoints.addAll(OverlayWriteEndpoint.all(node));
    endpoints.addAll(SharedEndpoint.all(node));
    endpoints.add(new EntriesEndpoint(node));
    endpoints.add(new BackupEndpoint(node));
    endpoints.add(new RestoreEndpoint(node));
    endpoints.add(
        new JsonEndpoint(
            PREFIX + "/links",
            () -> node.swarm().comms().links().stream().map(LinkView::of).toList()));
    endpoints.add(new MessagesEndpoint(node));
    endpoints.add(new SendEndpoint(node));
    endpoints.add(events);
    endpoints.add(new MetricsEndpoint(node, limits));
    endpoints.add(HealthEndpoint.live(node));
    endpoints.add(HealthEndpoint.ready(node));
    endpoints.addAll(PageEndpoint.all());
    this.routes = endpoints.stream().map(each -> new Route(each, segments(each.path()))).toList();
  }

  public List<Endpoint> all() {
    return routes.stream().map(Route::endpoint).toList();
  }

  /**
   * Returns the endpoints for a path, one for each method; none if there is no such path. Ignores a
   * trailing slash.
   */
  public List<Endpoint> at(String path) {
    boolean trailingSlash = path.length() > 1 && path.endsWith("/");
    List<String> segments = segments(trailingSlash ? path.substring(0, path.length() - 1) : path);
    return routes.stream().filter(route -> route.matches(segments)).map(Route::endpoint).toList();
  }

  /** Creates the error for a path without endpoints. */
  public ApiError unknownPath() {
    String paths =
        all().stream()
            .map(endpoint -> endpoint.method() + " " + endpoint.path())
            .collect(Collectors.joining(", "));
    return new ApiError(HttpStatus.NOT_FOUND, "There is no such path; available: " + paths);
  }

  private static List<String> segments(String path) {
    return List.of(path.split("/", -1));
  }

  /** An endpoint and the segments of its path, which may be parameters such as {@code {id}}. */
  private record Route(Endpoint endpoint, List<String> template) {
    boolean matches(List<String> segments) {
      boolean matches = segments.size() == template.size();
      for (int i = 0; matches && i < template.size(); i++) {
        String wanted = template.get(i);
        String given = segments.get(i);
        matches = wanted.startsWith(PARAMETER) ? !given.isEmpty() : wanted.equals(given);
      }
      return matches;
    }
  }
}
