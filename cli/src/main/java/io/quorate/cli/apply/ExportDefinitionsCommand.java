package io.quorate.cli.apply;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.output.Yaml;
import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.DefinitionRequests.GetDefinition;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.TenantInfo;
import io.quorate.client.admin.UserInfo;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate export}: prints tenants and issuers in the form that {@code apply} reads. */
@Command(
    name = "export",
    header = "Print tenants, their users and roles, and issuers as YAML for `apply`.",
    description = {
      "The output has no passwords, API keys or data; `quorate kv export` exports keys. Owners",
      "get their own tenant. Deleted tenants and owners' restored copies are left out, and",
      "their grants are listed as kept_grants, which `apply` neither adds nor prunes."
    },
    footer = {"  quorate export > cluster.yaml", "  quorate export --tenant shop > shop.yaml"})
public final class ExportDefinitionsCommand extends GatewayCommand {
  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "Print only this tenant, and no issuers; can be repeated.")
  List<String> tenants = new ArrayList<>();

  @Option(names = "--json", description = "Print JSON, which `apply` also reads.")
  boolean json;

  @Override
  public Integer call() {
    QuorateClient client = client(Audience.ANY);
    Admin admin = client.admin();
    String own = client.auth().whoami().tenant();
    boolean isAll = tenants.isEmpty() && own.equals(Principal.SYSTEM_TENANT);
    Stream<String> names =
        isAll
            ? admin.tenants().stream()
                .filter(tenant -> tenant.removedAt() == null && tenant.expiresAt() == null)
                .map(TenantInfo::name)
            : tenants.isEmpty() ? Stream.of(own) : tenants.stream();
    Set<String> exported = names.collect(Collectors.toCollection(TreeSet::new));
    Map<String, Object> file = new LinkedHashMap<>();
    file.put(
        "tenants",
        exported.stream().map(name -> admin.call(new GetDefinition(name)).definition()).toList());
    List<String> blocks = List.of();
    if (isAll) {
      List<IssuerInfo> issuers = admin.issuers();
      file.put("issuers", issuers.stream().map(issuer -> definition(issuer, exported)).toList());
      blocks =
          issuers.stream()
              .flatMap(issuer -> issuer.grants().stream().map(IssuerInfo.Grant::tenant))
              .distinct()
              .filter(exported::contains)
              .flatMap(tenant -> blocks(client, tenant))
              .toList();
    }
    JsonNode tree = DefinitionText.tree(file);
    shell.out().print(json ? tree.toPrettyString() + "\n" : Yaml.document(tree));
    blocks.forEach(shell::say);
    return blocks.isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  /** The file has the grants, which would give these users their rights in another cluster. */
  private static Stream<String> blocks(QuorateClient client, String tenant) {
    List<String> blocked =
        client.identities(tenant).users().stream()
            .map(UserInfo::username)
            .filter(ExternalAccess::isUser)
            .toList();
    return blocked.isEmpty()
        ? Stream.of()
        : Stream.of(
            "error: the export lacks the blocks of tenant %s; where you apply it, disable %s again"
                .formatted(tenant, String.join(", ", blocked)));
  }

  private static IssuerDefinition definition(IssuerInfo issuer, Set<String> tenants) {
    return IssuerDefinition.of(issuer)
        .with(
            issuer.grants().stream().filter(grant -> tenants.contains(grant.tenant())).toList(),
            issuer.grants().stream().filter(grant -> !tenants.contains(grant.tenant())).toList());
  }
}
