package io.quorate.storage.control.job.secrets;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RotateSecretsRequest;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.model.machine.SecretsStages;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.access.FirstPasswords;
import io.quorate.storage.control.admin.access.SigningKeyRotation;
import io.quorate.storage.control.admin.machine.MachineKeys;
import io.quorate.storage.control.admin.machine.MachineRemoval;
import io.quorate.storage.control.admin.machine.SecretsDelivery;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.job.Jobs;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The transaction that expels machines, and begins to replace the secrets. Pure. */
final class RotationStart {
  /** As many as a key file can have. */
  private static final int MAX_RETIRED_KEYS = 16;

  private RotationStart() {}

  static JobRecord begin(RotateSecretsRequest request, CatalogTransaction catalog) {
    catalog.describe(SecretsRotations.KIND, "cluster");
    FormatLevels.require(FormatLevel.FLEET, "replacing the secrets", catalog);
    RotationPlan plan = verified(request, catalog);
    catalog.detail("machine", plan.getMachine());
    catalog.change("expelled", "", String.join(",", plan.getExpelsList()));
    SecretsRecord before = catalog.cluster().getSecrets();
    if (!plan.getBasedOn().equals(before.getStage())
        || plan.getGeneration() <= before.getStage().getGeneration()) {
      throw conflict(
          "the secrets have changed meanwhile, and nothing was done; repeat the command");
    }
    expel(plan.getExpelsList(), request.getDownNodesList(), catalog);
    requireRecipients(plan, catalog);
    new MachineKeys(catalog).requireFromAllServers();
    SigningKeyRotation.replaceAll(request.getKey(), "", catalog);

    JobRecord.Builder job = Jobs.create(catalog).setDescription(description(plan));
    List<String> inherited = supersede(before, job.getJobId(), catalog);
    List<String> nodes = catalog.nodes().stream().map(NodeRecord::getNodeId).toList();
    job.getSecretsBuilder()
        .setReplacing(true)
        .setMachineTimeoutMs(plan.getMachineTimeoutMs())
        .addAllRetiring(
            Stream.concat(inherited.stream(), plan.getExpelsList().stream())
                .filter(nodes::contains)
                .distinct()
                .toList());
    SecretsStage first = SecretsStages.first(plan.getGeneration());
    job.getSummaryBuilder().setProgress(SecretsStages.activity(first));
    SecretsDelivery delivery = new SecretsDelivery(catalog);
    delivery.revokeUsedTokens();
    plan.getRecipientsList().forEach(delivery::store);
    delivery.enter(first, record(plan, before, catalog).setJobId(job.getJobId()));
    return Jobs.save(job, catalog);
  }

  /** The gateway has authorized the administrator, but only a node's machine can sign. */
  private static RotationPlan verified(RotateSecretsRequest request, CatalogTransaction catalog) {
    RotationPlan plan;
    try {
      plan = RotationPlan.parseFrom(request.getPlan());
    } catch (InvalidProtocolBufferException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid plan: use quorate cluster rotate-secrets", e);
    }
    boolean isSigned =
        catalog
            .get(CatalogKeys.machine(plan.getMachine()), MachineRecord.parser())
            .filter(machine -> !machine.getNodeAddress().isEmpty())
            .filter(machine ->
                MachineSignatures.isValid(
                    SecretsStages.statement(request.getPlan()),
                    request.getSignature(),
                    MachineSignatures.publicKey(machine.getPublicKey())))
            .isPresent();
    if (!isSigned || !plan.getClusterId().equals(catalog.cluster().getClusterId())) {
      throw conflict(
          "no machine with a node of this cluster has signed the plan; run the command on one, and sign in to its cluster");
    }
    checkArgument(
        !plan.getExpelsList().contains(plan.getMachine()),
        "a machine can't expel itself; run the command on another one");
    checkArgument(
        plan.getMachineTimeoutMs() > 0 && !plan.getMasterKeyId().isEmpty(),
        "invalid plan: it lacks a timeout or a master key");
    return plan;
  }

  /** A machine that was removed earlier can still be expelled, because it has the secrets. */
  private static void expel(List<String> names, List<String> down, CatalogTransaction catalog) {
    MachineKeys keys = new MachineKeys(catalog);
    var _ =
        new MachineRemoval(catalog)
            .remove(names.stream().filter(name -> !keys.isCutOff(name)).toList(), down);
  }

  private static void requireRecipients(RotationPlan plan, CatalogTransaction catalog) {
    Set<RotationPlan.Recipient> remaining =
        catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser()).stream()
            .map(machine ->
                RotationPlan.Recipient.newBuilder()
                    .setName(machine.getName())
                    .setPublicKey(machine.getPublicKey())
                    .setHasNode(!machine.getNodeAddress().isEmpty())
                    .build())
            .collect(Collectors.toSet());
    Set<RotationPlan.Recipient> planned =
        plan.getRecipientsList().stream()
            .map(recipient -> recipient.toBuilder().clearSecrets().build())
            .collect(Collectors.toSet());
    if (!planned.equals(remaining)) {
      throw conflict(
          "the machines have changed since they were shown, and nothing was done; repeat the command");
    }
  }

  /** Ends a running replacement, and returns the nodes that it has yet to retire. */
  private static List<String> supersede(
      SecretsRecord before, long jobId, CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.runningJob(before.getJobId()), JobRecord.parser())
        .map(running -> {
          var _ =
              Jobs.save(
                  running.toBuilder()
                      .clearSecrets()
                      .setResult("cancelled")
                      .setCancelledAtMs(catalog.nowMs())
                      .setWarning("job " + jobId + " has taken its place"),
                  catalog);
          return List.copyOf(running.getSecrets().getRetiringList());
        })
        .orElse(List.of());
  }

  private static SecretsRecord.Builder record(
      RotationPlan plan, SecretsRecord before, CatalogTransaction catalog) {
    return SecretsRecord.newBuilder()
        .setSignerPin(plan.getSignerPin())
        .setAwaitsClients(plan.getAwaitsClients())
        .setMasterKeyId(plan.getMasterKeyId())
        .addAllRetiredBackupKeyIds(
            Stream.concat(
                    plan.getRetiredBackupKeyIdsList().stream(),
                    before.getRetiredBackupKeyIdsList().stream())
                .distinct()
                .limit(MAX_RETIRED_KEYS)
                .toList())
        .addAllExpelled(plan.getExpelsList())
        .addAllResetUsers(
            plan.getPasswordHash().isEmpty()
                ? List.of()
                : FirstPasswords.replace(plan.getPasswordHash(), catalog));
  }

  private static String description(RotationPlan plan) {
    return plan.getExpelsCount() == 0
        ? "Replace the secrets"
        : "Expel " + String.join(", ", plan.getExpelsList()) + ", and replace the secrets";
  }
}
