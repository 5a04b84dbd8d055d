package io.quorate.storage.cluster.client;

import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.Discovery;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.discovery.ProbedAddress;
import io.quorate.runtime.discovery.SourceAnswer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which nodes are at the discovered addresses, while this node has no current catalog. An
 * address that has left the answers is kept while a node replies there, so partial answers add up.
 * A silent one is kept for a while, since it holds a founding back. Thread-safe; rounds run on one
 * event loop.
 */
public final class NodeDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDiscovery.class);

  /** Rounds continue for so many ticks with a current catalog, while it gets the new addresses. */
  private static final int LINGER_TICKS = 10;

  /** A silent address is dropped when so many rounds in a row have not listed it. */
  static final int SILENT_ROUNDS = 30;

  private final String clusterName;
  private final Context context;
  private final Discovery discovery;
  private final ProbedAddress.StatusCall call;
  private final BooleanSupplier isNeeded;
  private volatile DiscoveredNodes current = DiscoveredNodes.NONE;
  private Future<?> round = Future.succeededFuture();
  private int remainingTicks;

  /** For each address of the last round, how many rounds in a row have not listed it. */
  private Map<HostPort, Integer> unlistedRounds = Map.of();

  public NodeDiscovery(
      Vertx vertx,
      String clusterName,
      List<NodeSource> sources,
      ProbedAddress.StatusCall call,
      BooleanSupplier isNeeded) {
    this.clusterName = clusterName;
    this.context = vertx.getOrCreateContext();
    this.discovery = new Discovery(context, sources);
    this.call = call;
    this.isNeeded = isNeeded;
  }

  public DiscoveredNodes current() {
    return current;
  }

  /** Begins a round, unless one is in flight. */
  public void tick() {
    boolean needed = isNeeded.getAsBoolean();
    context.runOnContext(_ -> {
      remainingTicks = needed ? LINGER_TICKS : Math.max(0, remainingTicks - 1);
      if (remainingTicks == 0) {
        // Other nodes may get these addresses later.
        current = DiscoveredNodes.NONE;
      } else if (round.isComplete()) {
        round =
            discovery
                .lookUp()
                .compose(this::probe)
                .onComplete(
                    this::publish, error -> LOG.error("a round of discovery failed", error));
      }
    });
  }

  private void publish(DiscoveredNodes found) {
    if (!states(found).equals(states(current))) {
      LOG.info("{}", found.describe());
    }
    current = found;
  }

  /** Leaves out the texts of errors, which may differ in each round. */
  private static Set<String> states(DiscoveredNodes found) {
    return found.probed().stream()
        .map(one -> one.address() + (one.status().isPresent() ? one.state() : ""))
        .collect(Collectors.toSet());
  }

  private Future<DiscoveredNodes> probe(List<SourceAnswer> answers) {
    Map<HostPort, Integer> next = new LinkedHashMap<>();
    answers.forEach(answer -> answer.addresses().forEach(address -> next.put(address, 0)));
    current.probed().stream()
        .filter(one ->
            one.mayBeOf(clusterName)
                || (one.status().isEmpty() && unlistedRounds(one) < SILENT_ROUNDS))
        .limit(SourceAnswer.MAX_ADDRESSES)
        .forEach(one -> next.putIfAbsent(one.address(), unlistedRounds(one) + 1));
    unlistedRounds = next;
    List<String> problems = answers.stream().flatMap(answer -> answer.problem().stream()).toList();
    return ProbedAddress.probe(next.keySet().stream(), call)
        .map(probed -> new DiscoveredNodes(clusterName, probed, problems));
  }

  private int unlistedRounds(ProbedAddress probed) {
    return unlistedRounds.getOrDefault(probed.address(), 0);
  }
}
