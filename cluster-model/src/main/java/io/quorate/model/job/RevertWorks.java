package io.quorate.model.job;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.KeptTarget;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertScopeOrBuilder;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.RevertWork;
import io.quorate.internal.v1.RevertWorkOrBuilder;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.kv.KeySelector;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.VersionRules;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Queries on revert jobs. Pure. */
public final class RevertWorks {
  /** The kind of the job, and the action of its audit lines. */
  public static final String KIND = "kv.revert";

  /** The kind of a job whose scope has a deletion. */
  public static final String DELETION = "kv.large_deletion";

  private RevertWorks() {}

  /**
   * Splits a scope into ascending ones of one prefix or key each, which have all keys that can
   * match. The range of the whole scope has the keys between them too.
   */
  public static List<RevertScope> parts(RevertScope scope) {
    if (!scope.hasSelected()) {
      return List.of(scope);
    }
    return KeySelector.of(scope.getSelected()).spans().stream()
        .map(span ->
            scope.toBuilder()
                .clearSelected()
                .setKeys(span.keys())
                .setOneKey(span.isOneKey())
                .build())
        .toList();
  }

  /** Says which of the keys of a scope's {@link #parts} are reverted. */
  public static Predicate<byte[]> filter(RevertScope scope) {
    Predicate<byte[]> selected =
        scope.hasSelected() ? KeySelector.of(scope.getSelected())::matches : key -> true;
    return scope.getKeepsCompactionKey()
        ? selected.and(key -> !EtcdTenants.isCompactionKey(key))
        : selected;
  }

  public static byte[] start(RevertScopeOrBuilder scope) {
    return (scope.hasDeletion() ? scope.getDeletion().getRange().getStart() : scope.getKeys())
        .toByteArray();
  }

  /** The exclusive end of the reverted keys; empty: no end. */
  public static byte[] end(RevertScopeOrBuilder scope) {
    if (scope.hasDeletion()) {
      return scope.getDeletion().getRange().getEnd().toByteArray();
    }
    byte[] start = start(scope);
    return scope.getOneKey() ? Keys.endAfter(start) : KeyPrefix.end(start);
  }

  public static boolean contains(RevertScopeOrBuilder scope, ByteString key) {
    return scope.getOneKey() ? key.equals(scope.getKeys()) : key.startsWith(scope.getKeys());
  }

  /** The target of the job and of its audit lines, such as {@code prefix/users/}. */
  public static String target(RevertScopeOrBuilder scope) {
    if (scope.hasSelected()) {
      return KeyEvents.selection(scope.getSelected());
    } else if (scope.hasDeletion() && !Arrays.equals(end(scope), KeyPrefix.end(start(scope)))) {
      return KeyEvents.range(start(scope), end(scope));
    }
    return scope.getOneKey() ? KeyEvents.key(start(scope)) : KeyEvents.prefix(start(scope));
  }

  /** The groups that have the keys now, and write them. */
  public static List<String> owners(RevertWorkOrBuilder work) {
    return crossesMoves(work)
        ? work.getOwnersList()
        : work.getScope().getTargetMap().keySet().stream().sorted().toList();
  }

  private static boolean crossesMoves(RevertWorkOrBuilder work) {
    return work.getOwnersCount() > 0;
  }

  /** Whether a group has yet to finish its writes. */
  public static boolean needs(RevertWork work, String groupId) {
    return (work.getWriting() ? work.getGroupsList() : owners(work)).contains(groupId);
  }

  /**
   * The oldest revision of a group that a running revert will read; empty if there is none. After a
   * move, any owner may read any other group, so all keep their history until the job ends.
   */
  public static OptionalLong oldestRead(RevertWork work, String groupId) {
    if (work.getScope().hasDeletion()
        || (!crossesMoves(work) && !work.getPauses() && !needs(work, groupId))) {
      return OptionalLong.empty();
    }
    Handover handover = work.getHandover();
    return Stream.of(
            work.getScope().getTargetMap(),
            work.getScope().getReplacedMap(),
            Map.of(handover.getTarget(), handover.getTargetRevision()))
        .flatMap(position -> Stream.ofNullable(position.get(groupId)))
        .mapToLong(Long::longValue)
        .min();
  }

  /** Whether a job waits for a step's result. Until it writes, any of its groups can fail it. */
  public static boolean awaits(RevertWorkOrBuilder work, RevertStep step) {
    return step.getWriting() == work.getWriting()
        && step.getAtomic() == work.getAtomic()
        && step.getCommitting() == work.getCommitting()
        && step.getFallenBack() == hasFallenBack(work.getScope())
        && step.getEpoch() == work.getHandover().getEpoch()
        && (work.getGroupsList().contains(step.getGroupId())
            || (!work.getWriting() && !step.getError().isEmpty()));
  }

  /** Whether a revert writes within a pause of its tenant, and has not decided to commit it. */
  public static boolean writesInPause(RevertWorkOrBuilder work) {
    return work.getWriting() && work.getPauses() && !work.getAtomic() && !work.getCommitting();
  }

  /** Whether a revert began with the history, and now reads the kept versions instead. */
  public static boolean hasFallenBack(RevertScope scope) {
    return scope.hasKept() && scope.hasFallback();
  }

  /** Whether the kept versions of a scope show each key that was deleted since their time. */
  public static boolean showsDeletions(RevertScope scope) {
    return parts(scope).stream().allMatch(RevertWorks::partShowsDeletions);
  }

  private static boolean partShowsDeletions(RevertScope scope) {
    byte[] prefix = start(scope);
    return scope.getOneKey()
        || (rules(scope.getKept()).keepsAll(prefix)
            && !lost(scope.getKept()).covers(KeptNames.ofPrefix(prefix)));
  }

  /** The rules that have applied since the time of a state. */
  public static VersionRules rules(KeptTarget state) {
    return VersionRules.read(new ByteReader(state.getRules().toByteArray()));
  }

  /** The versions that were lost since the time of a state. */
  public static LostVersions lost(KeptTarget state) {
    return new LostVersions(state.getLossesList());
  }
}
