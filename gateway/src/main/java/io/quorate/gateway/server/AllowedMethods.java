package io.quorate.gateway.server;

import static java.util.stream.Collectors.joining;

import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The methods allowed at each path of a router, for 405 responses. Vert.x exposes them only in its
 * own response, which is not problem+json. Immutable.
 */
record AllowedMethods(List<Known> routes) {
  private static final Pattern PARAMETER = Pattern.compile(":\\w+");

  private record Known(Pattern path, Set<HttpMethod> methods) {}

  /** Collects the routes that are mounted so far. */
  static AllowedMethods of(Router router) {
    return new AllowedMethods(
        router.getRoutes().stream()
            .filter(route -> route.methods() != null)
            .map(route -> new Known(pattern(route), route.methods()))
            .toList());
  }

  /** The value of the Allow header; empty when there is no such path. */
  String at(String path) {
    TreeSet<String> names = new TreeSet<>();
    for (Known route : routes) {
      if (route.path().matcher(path).matches()) {
        route.methods().forEach(method -> names.add(method.name()));
      }
    }
    return String.join(", ", names);
  }

  private static Pattern pattern(Route route) {
    String path = route.getPath();
    if (path == null) {
      return Pattern.compile(route.getName()); // a regex route's name is its pattern
    }
    String regex =
        Arrays.stream(PARAMETER.split(path, -1)).map(Pattern::quote).collect(joining("[^/]+"));
    return Pattern.compile(regex + (route.isExactPath() ? "/?" : ".*"));
  }
}
