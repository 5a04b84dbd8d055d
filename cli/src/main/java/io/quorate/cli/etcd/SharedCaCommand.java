package io.quorate.cli.etcd;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.client.Admin;
import io.quorate.client.admin.EtcdRequests.ClientCaInfo;
import io.quorate.client.admin.SharedCaRequests.BindCommonName;
import io.quorate.client.admin.SharedCaRequests.CaBindingInfo;
import io.quorate.client.admin.SharedCaRequests.DeleteSharedCa;
import io.quorate.client.admin.SharedCaRequests.ListSharedCas;
import io.quorate.client.admin.SharedCaRequests.SetSharedCa;
import io.quorate.client.admin.SharedCaRequests.SharedCaInfo;
import io.quorate.client.admin.SharedCaRequests.UnbindCommonName;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.tls.ClientCa;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate etcd shared-ca}: manages the client CAs that serve many tenants. */
@Command(
    name = "shared-ca",
    header = "Let one authority serve many tenants, as an administrator.",
    description = "A certificate signs in to the tenant that its common name is bound to.",
    footer = {
      "  quorate etcd shared-ca set kamaji etcd-ca.crt",
      "  quorate etcd shared-ca bind kamaji plane-1 --tenant plane-1",
      "  quorate etcd shared-ca list"
    })
final class SharedCaCommand extends CommandGroup {
  @Command(
      name = "list",
      header = "List the shared CAs with their certificates and bindings.",
      footer = "  quorate etcd shared-ca list")
  void list(@Mixin ResultOptions options) {
    options.print(
        options.admin().call(new ListSharedCas()),
        all ->
            all.isEmpty()
                ? "There are no shared CAs."
                : all.stream().map(SharedCaCommand::text).collect(Collectors.joining("\n\n")));
  }

  @Command(
      name = "set",
      header = "Create a shared CA, or replace its certificates.",
      description = {
        "Its bindings stay. The command asks before it removes a certificate. To rotate the",
        "authority, give both certificates for a while."
      },
      footer = {
        "  quorate etcd shared-ca set kamaji etcd-ca.crt",
        "  quorate etcd shared-ca set kamaji old.crt new.crt"
      })
  void set(
      @Mixin ResultOptions options,
      @Parameters(index = "0", paramLabel = "NAME", description = "The shared CA.") String name,
      @Parameters(
              index = "1..*",
              paramLabel = "FILE",
              arity = "0..*",
              description = "PEM files of up to 4 certificates.")
          @Nullable List<Path> files,
      @Option(names = "--none", description = "Lock all clients out, but keep the bindings.")
          boolean none,
      @Option(names = "--take-over", description = "Share an authority that a tenant has removed.")
          boolean takeOver,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun)
      throws IOException {
    UsageChecks.check(none == (files == null), "give either files or --none");
    List<ClientCa> given = EtcdCommand.read(shell, Objects.requireNonNullElse(files, List.of()));
    Admin admin = options.admin();
    List<String> kept = given.stream().map(ClientCa::fingerprint).toList();
    Optional<SharedCaInfo> shown = find(admin, name);
    String removed =
        shown.stream()
            .flatMap(current -> current.certificates().stream())
            .filter(ca -> !kept.contains(ca.fingerprint()))
            .map(ClientCaInfo::subject)
            .collect(Collectors.joining(" and "));
    if (!removed.isEmpty()) {
      dryRun.confirm(
          shell, confirmation, "This locks out all certificates from " + removed + ".", name);
    } else if (dryRun.isRequested()) {
      throw new DryRun.End("This removes no certificate.");
    }
    String pem = none ? null : given.stream().map(ClientCa::pem).collect(Collectors.joining());
    // The confirmation covers only the certificates that were read.
    String etag = shown.map(SharedCaInfo::etag).orElse(null);
    options.print(
        admin.call(new SetSharedCa(name, pem, takeOver, etag, shown.isEmpty() ? "*" : null)),
        SharedCaCommand::text);
    options.awaitRevocation();
  }

  @Command(
      name = "delete",
      header = "Delete a shared CA with its bindings.",
      footer = "  quorate etcd shared-ca delete kamaji")
  void delete(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "NAME", description = "The shared CA.") String name,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun) {
    Admin admin = options.admin();
    dryRun.confirm(
        shell,
        confirmation,
        "This locks out all certificates of %s, and deletes its bindings: %s."
            .formatted(name, require(admin, name).bindings().size()),
        name);
    admin.call(new DeleteSharedCa(name));
    options.awaitRevocation();
  }

  @Command(
      name = "bind",
      header = "Bind a common name to a tenant.",
      description =
          "Certificates with this name then sign in as that user of the tenant. The user is created if necessary.",
      footer = {
        "  quorate etcd shared-ca bind kamaji plane-1 --tenant plane-1",
        "  quorate etcd shared-ca bind kamaji root --tenant kamaji --role owner"
      })
  void bind(
      @Mixin ResultOptions options,
      @Parameters(index = "0", paramLabel = "NAME", description = "The shared CA.") String name,
      @Parameters(index = "1", paramLabel = "CN", description = "The common name.")
          String commonName,
      @Option(
              names = "--tenant",
              required = true,
              paramLabel = "NAME",
              description = "The tenant, which must have one shard.")
          String tenant,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              split = ",",
              description = "The user's roles (default for a new user: writer).")
          @Nullable List<String> roles,
      @Option(names = "--take-over", description = "Move the name here from another tenant.")
          boolean takeOver) {
    options.print(
        options.admin().call(new BindCommonName(name, commonName, tenant, roles, takeOver)),
        SharedCaCommand::text);
    if (takeOver) {
      options.awaitRevocation();
    }
  }

  @Command(
      name = "unbind",
      header = "Lock out the certificates with a common name; the user stays.",
      footer = "  quorate etcd shared-ca unbind kamaji plane-1")
  void unbind(
      @Mixin GatewayOptions options,
      @Parameters(index = "0", paramLabel = "NAME", description = "The shared CA.") String name,
      @Parameters(index = "1", paramLabel = "CN", description = "The common name.")
          String commonName,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun) {
    Admin admin = options.admin();
    CaBindingInfo binding =
        require(admin, name).bindings().stream()
            .filter(bound -> bound.commonName().equals(commonName))
            .findFirst()
            .orElseThrow(() -> ErrorCode.NOT_FOUND.error("this name is not bound to a tenant"));
    dryRun.confirm(
        shell,
        confirmation,
        "This locks the certificates of %s out of tenant %s."
            .formatted(commonName, binding.tenant()),
        commonName);
    admin.call(new UnbindCommonName(name, commonName));
    options.awaitRevocation();
  }

  private static Optional<SharedCaInfo> find(Admin admin, String name) {
    return admin.call(new ListSharedCas()).stream()
        .filter(ca -> ca.name().equals(name))
        .findFirst();
  }

  private static SharedCaInfo require(Admin admin, String name) {
    return find(admin, name)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such shared CA"));
  }

  private static String text(SharedCaInfo shared) {
    StringBuilder text = new StringBuilder("shared CA    " + shared.name());
    shared
        .certificates()
        .forEach(ca -> text.append("\ncertificate  ").append(EtcdCommand.describe(ca)));
    shared.bindings().forEach(binding -> text.append("\nbinding      ").append(text(binding)));
    return text.toString();
  }

  private static String text(CaBindingInfo binding) {
    return binding.commonName() + " signs in to tenant " + binding.tenant();
  }
}
