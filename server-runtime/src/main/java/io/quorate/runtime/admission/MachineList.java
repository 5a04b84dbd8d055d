package io.quorate.runtime.admission;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AdmittedMachine;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RemovedMachine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.CatalogOrder;
import io.quorate.proto.tls.ClusterCertificate.Kind;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The machines that one server admits. It follows the catalog, but keeps removals and the
 * requirement of machine keys when a recovery takes the catalog back. Immutable.
 */
public final class MachineList {
  public static final MachineList EMPTY = new MachineList(CatalogView.getDefaultInstance());

  private final CatalogView content;
  private final Map<String, AdmittedMachine> admitted = new HashMap<>();
  private final Set<ByteString> removedKeys = new HashSet<>();
  private final Set<String> removedNames = new HashSet<>();

  /** Indexes a {@link #content}. */
  public MachineList(CatalogView content) {
    this.content = content;
    for (RemovedMachine machine : content.getRemovedMachinesList()) {
      removedKeys.add(machine.getKeyDigest());
      removedNames.add(machine.getName());
    }
    content.getAdmittedMachinesList().forEach(machine -> admitted.put(machine.getName(), machine));
  }

  /** The parts of a view that the list consists of, with that view's place in the history. */
  public CatalogView content() {
    return content;
  }

  /**
   * Returns the list after a view, or this one if nothing has changed. A view can be older than a
   * saved list, while a node replays its log.
   */
  public MachineList next(CatalogView view) {
    String clusterId = content.getCluster().getClusterId();
    if (!clusterId.isEmpty() && !clusterId.equals(view.getCluster().getClusterId())) {
      return EMPTY.next(view);
    }
    boolean isStale = CatalogOrder.isNewer(content, view);
    CatalogView newer = isStale ? content : view;
    CatalogView older = isStale ? view : content;
    List<RemovedMachine> removed =
        Stream.concat(
                newer.getRemovedMachinesList().stream(),
                older.getRemovedMachinesList().stream()
                    .sorted(Comparator.comparingLong(RemovedMachine::getRemovedAtMs).reversed()))
            .distinct()
            .limit(CatalogKeys.MAX_REMOVED_MACHINES)
            .toList();
    boolean requiresKeys = requiresKeys() || view.getCluster().getRequiresMachineKeys();
    if (requiresKeys == requiresKeys()
        && removed.equals(content.getRemovedMachinesList())
        && newer.getAdmittedMachinesList().equals(content.getAdmittedMachinesList())) {
      return this;
    }
    CatalogView.Builder next =
        CatalogView.newBuilder()
            .setRevision(newer.getRevision())
            .addAllAdmittedMachines(newer.getAdmittedMachinesList())
            .addAllRemovedMachines(removed);
    next.getClusterBuilder()
        .setClusterId(view.getCluster().getClusterId())
        .setRecoveredAtMs(newer.getCluster().getRecoveredAtMs())
        .setRequiresMachineKeys(requiresKeys);
    return new MachineList(next.build());
  }

  private boolean requiresKeys() {
    return content.getCluster().getRequiresMachineKeys();
  }

  /** Decides by a few hash lookups; {@code admitsUnknown} rejects only what was removed. */
  Verdict verdict(ServerIdentity server, boolean admitsUnknown) {
    String name = server.subject().name();
    boolean hasKey = !server.keyDigest().isEmpty();
    if (hasKey ? removedKeys.contains(server.keyDigest()) : removedNames.contains(name)) {
      return Verdict.REMOVED;
    }
    AdmittedMachine machine = admitted.get(name);
    boolean isAdmitted =
        machine == null
            ? !requiresKeys() && !removedNames.contains(name)
            : machine.getKeyDigest().equals(server.keyDigest())
                && (server.subject().kind() == Kind.NODE
                    ? machine.getNode()
                    : machine.getGateway());
    if (isAdmitted || admitsUnknown) {
      return Verdict.ADMITTED;
    }
    return hasKey ? Verdict.UNKNOWN_KEY : Verdict.WITHOUT_KEY;
  }
}
