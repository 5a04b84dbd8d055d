package io.quorate.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.ConditionalUpdate;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.etcd.migrate.MigrateCommand;
import io.quorate.cli.identity.TenantOption;
import io.quorate.client.Admin;
import io.quorate.client.admin.EtcdRequests.ClientCaInfo;
import io.quorate.client.admin.EtcdRequests.EtcdAccess;
import io.quorate.client.admin.EtcdRequests.GetEtcdAccess;
import io.quorate.client.admin.EtcdRequests.SetClientCas;
import io.quorate.client.admin.SharedCaRequests.CaBindingInfo;
import io.quorate.proto.bytes.ControlCharacters;
import io.quorate.proto.tls.ClientCa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate etcd}: sets up a tenant's clients of etcd's API. */
@Command(
    name = "etcd",
    header = "Connect clients of etcd's API to a tenant.",
    subcommands = {SharedCaCommand.class, MigrateCommand.class},
    footer = {
      "  quorate etcd show",
      "  quorate etcd client kube-apiserver --tenant k8s",
      "  quorate etcd trust --add etcd-ca.crt"
    })
public final class EtcdCommand extends CommandGroup {

  @Command(
      name = "show",
      header = "Show the etcd endpoints, and the tenant's client CAs.",
      footer = "  quorate etcd show --tenant k8s")
  void show(@Mixin ResultOptions options, @Mixin TenantOption scope) {
    EtcdClientSetup setup = setup(options, scope);
    options.print(
        setup.connection().client().admin().call(new GetEtcdAccess(scope.tenant)),
        access -> describe(setup, access));
  }

  @Command(
      name = "client",
      header = "Create or renew the credentials of a client, and print its flags.",
      description = {
        "It creates the user if necessary. If the gateway has TLS, it issues a client certificate",
        "from the authority in DIR. If DIR has none, it creates and registers one. Without TLS, it",
        "creates an API key."
      },
      footer = {
        "  quorate etcd client kube-apiserver --tenant k8s",
        "  quorate etcd client dns --role reader"
      })
  void client(
      @Mixin ResultOptions options,
      @Mixin TenantOption scope,
      @Parameters(paramLabel = "USER", description = "The client's user.") String user,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              split = ",",
              description =
                  "The user's roles (default for a new user: writer). An existing user must have exactly these.")
          @Nullable List<String> roles,
      @Option(
              names = "--dir",
              paramLabel = "DIR",
              description =
                  "Directory of the authority and the certificate (default: ./TENANT-etcd).")
          @Nullable Path directory)
      throws IOException {
    options.print(
        setup(options, scope).run(user, roles, directory), EtcdClientSetup.Credentials::text);
  }

  @Command(
      name = "trust",
      header = "Add or replace the authorities whose certificates sign in to the tenant.",
      description = {
        "A certificate's common name must be a user of the tenant. Give the authority that has issued",
        "it, not one further up its chain. Without --add, the files replace all authorities, and the",
        "command asks before it removes one. To rotate an authority, trust both for a while.",
        "An owner must prove the key of a new authority, with --key or --proof."
      },
      footer = {
        "  quorate etcd trust --add etcd-ca.crt --tenant k8s",
        "  quorate etcd trust new.pem --yes",
        "  quorate etcd trust --none"
      })
  void trust(
      @Mixin ResultOptions options,
      @Mixin TenantOption scope,
      @Parameters(
              paramLabel = "FILE",
              arity = "0..*",
              description = "PEM files of up to 4 authorities.")
          @Nullable List<Path> files,
      @Option(names = "--add", description = "Keep the authorities that are trusted now.")
          boolean add,
      @Option(names = "--none", description = "Trust no authority.") boolean none,
      @Mixin ProofOptions proof,
      @Option(
              names = "--take-over",
              description =
                  "For operators: register an authority that another tenant has removed. Its clients then reach this tenant.")
          boolean takeOver,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun)
      throws IOException {
    UsageChecks.check(none == (files == null), "give either files or --none");
    UsageChecks.check(!(none && add), "--add needs files, not --none");
    List<ClientCa> given = read(shell, Objects.requireNonNullElse(files, List.of()));
    EtcdClientSetup setup = setup(options, scope);
    Admin admin = setup.connection().client().admin();
    ConditionalUpdate<EtcdAccess, IOException> update =
        () -> {
          EtcdAccess before = admin.call(new GetEtcdAccess(scope.tenant));
          confirmTrust(before, given, add, confirmation, dryRun);
          String pem =
              (add ? EtcdClientSetup.trustedPem(before) : "")
                  + given.stream().map(ClientCa::pem).collect(Collectors.joining());
          return admin.call(
              new SetClientCas(
                  none ? null : pem,
                  scope.tenant,
                  files == null ? null : proof.pem(before, given, files),
                  takeOver ? true : null,
                  before.etag()));
        };
    // A replacement that the user has confirmed holds only for the authorities of that time.
    options.print(
        add || confirmation.isSkipped() ? ConditionalUpdate.retried(update) : update.attempt(),
        access -> describe(setup, access));
    if (!add || takeOver) {
      options.awaitRevocation();
    }
  }

  static List<ClientCa> read(Shell shell, List<Path> files) throws IOException {
    List<ClientCa> authorities = new ArrayList<>();
    for (Path file : files) {
      // A file may hold a private key too, which must not leave this machine.
      authorities.addAll(
          ClientCa.parse(
              shell
                  .readText(file)
                  .replaceAll("(?s)-----BEGIN [A-Z ]*KEY-----.*?KEY-----", "")
                  .getBytes(UTF_8)));
    }
    return authorities;
  }

  private void confirmTrust(
      EtcdAccess before,
      List<ClientCa> given,
      boolean add,
      Confirmation confirmation,
      DryRun dryRun) {
    long trusted =
        Stream.concat(
                given.stream().map(ClientCa::fingerprint),
                before.clientCas().stream().filter(known -> add).map(ClientCaInfo::fingerprint))
            .distinct()
            .count();
    UsageChecks.check(
        trusted <= ClientCa.MAX_PER_TENANT,
        "a tenant trusts at most " + ClientCa.MAX_PER_TENANT + " authorities");
    List<String> removed =
        before.clientCas().stream()
            .filter(known ->
                !add
                    && given.stream().noneMatch(ca -> ca.fingerprint().equals(known.fingerprint())))
            .map(ClientCaInfo::subject)
            .toList();
    if (!removed.isEmpty()) {
      dryRun.confirm(
          shell,
          confirmation,
          "This locks out all certificates from %s.%s"
              .formatted(
                  String.join(" and ", removed),
                  given.isEmpty() ? "" : " To keep them, give --add."),
          before.tenant());
    } else if (dryRun.isRequested()) {
      throw new DryRun.End("This removes no authority.");
    }
  }

  @Command(
      name = "distrust",
      header = "Remove one authority; it stays reserved for the tenant.",
      footer = "  quorate etcd distrust 3fa94c1b")
  void distrust(
      @Mixin ResultOptions options,
      @Mixin TenantOption scope,
      @Parameters(
              paramLabel = "SHA256",
              description = "The start of its fingerprint, from `quorate etcd show`.")
          String fingerprint,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun) {
    EtcdClientSetup setup = setup(options, scope);
    Admin admin = setup.connection().client().admin();
    EtcdAccess before = admin.call(new GetEtcdAccess(scope.tenant));
    List<ClientCaInfo> named =
        before.clientCas().stream().filter(ca -> ca.fingerprint().startsWith(fingerprint)).toList();
    UsageChecks.check(
        named.size() == 1,
        named.size() + " authorities have such a fingerprint; see quorate etcd show");
    dryRun.confirm(
        shell,
        confirmation,
        "This locks out all certificates from "
            + ControlCharacters.escape(named.get(0).subject())
            + ".",
        before.tenant());
    options.print(
        ConditionalUpdate.retried(() -> remove(admin, scope.tenant, named.get(0))),
        access -> describe(setup, access));
    options.awaitRevocation();
  }

  /** Reads the authorities again, since they may have changed during the confirmation. */
  private static EtcdAccess remove(Admin admin, @Nullable String tenant, ClientCaInfo removed) {
    EtcdAccess current = admin.call(new GetEtcdAccess(tenant));
    String kept =
        current.clientCas().stream()
            .filter(ca -> !ca.equals(removed))
            .map(ClientCaInfo::pem)
            .collect(Collectors.joining());
    return admin.call(
        new SetClientCas(kept.isEmpty() ? null : kept, tenant, null, null, current.etag()));
  }

  private static EtcdClientSetup setup(ResultOptions options, TenantOption scope) {
    return new EtcdClientSetup(
        options.connect(scope.tenant == null ? Audience.ANY : Audience.STAFF), scope.tenant);
  }

  private static String describe(EtcdClientSetup setup, EtcdAccess access) {
    List<String> endpoints = setup.endpoints(access);
    StringBuilder text = new StringBuilder("tenant     " + access.tenant());
    text.append(
        access.shards() == 1 ? "" : " (not served: etcd's API needs a tenant with one shard)");
    if (access.shards() == 1 && Boolean.FALSE.equals(access.enabled())) {
      text.append(" (not served: etcd's API is off for it)");
    }
    text.append("\nendpoints  ")
        .append(
            endpoints.isEmpty()
                ? "none; the gateway has no etcd.listen"
                : String.join(",", endpoints));
    if (access.proofName() != null) {
      text.append("\nproof CN   ").append(access.proofName());
    }
    access.clientCas().forEach(ca -> text.append("\nclient CA  ").append(describe(ca)));
    for (CaBindingInfo binding : access.bindings()) {
      text.append(
          "\nbound CN   %s, of the shared CA %s"
              .formatted(binding.commonName(), binding.sharedCa()));
    }
    return text.toString();
  }

  static String describe(ClientCaInfo ca) {
    return "%s, until %s, SHA-256 %s"
        .formatted(ControlCharacters.escape(ca.subject()), ca.expiresAt(), ca.fingerprint());
  }
}
