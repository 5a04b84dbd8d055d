package io.quorate.model.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStage.Phase;
import java.util.Comparator;
import java.util.Optional;

/**
 * The order of the stages in which a cluster's secrets are replaced. Machines in two consecutive
 * stages work together, so the cluster can stay in any of them. Pure.
 */
public final class SecretsStages {
  private static final ByteString PLAN = ByteString.copyFrom("\0rotation plan\n", UTF_8);
  private static final Comparator<SecretsStage> ORDER =
      Comparator.comparingLong(SecretsStage::getGeneration)
          .thenComparingInt(SecretsStage::getKeysValue)
          .thenComparingInt(SecretsStage::getAuthorityValue);

  private SecretsStages() {}

  public static SecretsStage first(long generation) {
    return SecretsStage.newBuilder()
        .setGeneration(generation)
        .setKeys(Phase.ACCEPT)
        .setAuthority(Phase.ACCEPT)
        .build();
  }

  /** The following stage; empty after the last one, and while only the clients are awaited. */
  public static Optional<SecretsStage> next(SecretsRecord record) {
    SecretsStage stage = record.getStage();
    return Optional.of(
            stage.toBuilder()
                .setKeys(after(stage.getKeys()))
                .setAuthority(
                    record.getAwaitsClients() ? stage.getAuthority() : after(stage.getAuthority()))
                .build())
        .filter(next -> !next.equals(stage));
  }

  private static Phase after(Phase phase) {
    return phase == Phase.ACCEPT ? Phase.USE : Phase.DROP;
  }

  public static boolean isBefore(SecretsStage one, SecretsStage other) {
    return ORDER.compare(one, other) < 0;
  }

  /** Whether a stage has only one set of secrets. */
  public static boolean isSettled(SecretsStage stage) {
    return stage.getGeneration() == 0
        || (stage.getKeys() == Phase.DROP && stage.getAuthority() == Phase.DROP);
  }

  /** What the machines do in a stage. */
  public static String activity(SecretsStage stage) {
    boolean isAligned = stage.getKeys() == stage.getAuthority();
    boolean isOfKeys = !isAligned && stage.getAuthority() == Phase.ACCEPT;
    String part = isOfKeys ? "keys" : "authority";
    String what = isAligned ? "secrets" : part;
    return switch (isOfKeys ? stage.getKeys() : stage.getAuthority()) {
      case USE -> "using the new " + what;
      case DROP -> "dropping the old " + what;
      case ACCEPT, NONE, UNRECOGNIZED -> "accepting the new " + what;
    };
  }

  /** What a machine signs for a plan. The leading zero keeps it from being a machine's request. */
  public static ByteString statement(ByteString plan) {
    return PLAN.concat(plan);
  }
}
