package io.quorate.cli.apply;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.quorate.cli.apply.DefinitionFiles.Declared;
import io.quorate.cli.apply.TenantPlanner.TenantChange;
import io.quorate.cli.output.Units;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerInfo.Grant;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the steps that make the cluster match the files. The cluster checks each one in a dry run.
 * Each is conditional on the state that the plan has seen, so only what was shown is applied.
 * Tenants precede issuers, which grant their roles; but the grants of a role that is changed or
 * deleted are removed first. Not thread-safe.
 */
final class ApplyPlanner {
  static final String KEPT = "not in the files, and kept without --prune: ";

  /**
   * A change of one tenant or issuer.
   *
   * @param action {@code create}, {@code update} or {@code delete}
   */
  record Step(String action, String target, List<String> differences, @JsonIgnore Runnable write) {}

  private final QuorateClient client;
  private final boolean prunes;
  private final Consumer<String> notes;
  private final GrantedTenants granted;
  private final ApplyErrors errors = new ApplyErrors();
  private final List<Step> removals = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final Map<String, IssuerInfo> issuers = new HashMap<>();
  private final Map<String, IssuerDifference> differences = new LinkedHashMap<>();
  private final Map<String, TenantChange> tenants = new HashMap<>();

  ApplyPlanner(QuorateClient client, boolean prunes, Consumer<String> notes) {
    this.client = client;
    this.prunes = prunes;
    this.notes = notes;
    this.granted = new GrantedTenants(client.admin());
  }

  /**
   * Plans the files.
   *
   * @param own the caller's tenant
   */
  List<Step> plan(DefinitionFiles files, String own) {
    if (files.issuers().isPresent() && !own.equals(Principal.SYSTEM_TENANT)) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only operators with the role admin can apply the list `issuers`; move it to a file of theirs");
    }
    files.issuers().ifPresent(this::compareIssuers);
    Map<String, Set<String>> revoked = revokedRoles();
    for (Declared<TenantDefinition> tenant : files.tenants()) {
      TenantDefinition wanted = tenant.definition();
      errors.check(
          tenant, () -> planTenant(wanted, own, revoked.getOrDefault(wanted.name(), Set.of())));
    }
    files.issuers().ifPresent(declared -> declared.forEach(issuer -> checkIssuer(issuer, files)));
    errors.requireNone();
    differences.forEach(this::planIssuer);
    steps.addAll(0, removals);
    return steps;
  }

  boolean createsUsers() {
    return tenants.values().stream()
        .anyMatch(change ->
            !Definitions.users(change.before())
                .keySet()
                .containsAll(Definitions.users(change.after()).keySet()));
  }

  /** A sentence about the users that the plan deletes, with a space after it; else empty. */
  String deletions() {
    int users = 0;
    List<ApiKeyInfo> keys = new ArrayList<>();
    for (TenantChange change : tenants.values()) {
      Set<String> deleted = Definitions.users(change.before()).keySet();
      deleted.removeAll(Definitions.users(change.after()).keySet());
      users += deleted.size();
      change.keys().stream().filter(key -> deleted.contains(key.username())).forEach(keys::add);
    }
    String withKeys =
        keys.isEmpty()
            ? ""
            : " and " + Units.count(keys.size(), "API key") + ", " + PlanText.lastUsed(keys);
    return users == 0 ? "" : "Deletes " + Units.count(users, "user") + withKeys + ". ";
  }

  private void compareIssuers(List<Declared<IssuerDefinition>> declared) {
    List<IssuerInfo> all = client.admin().issuers();
    all.forEach(issuer -> issuers.put(issuer.name(), issuer));
    for (Declared<IssuerDefinition> issuer : declared) {
      IssuerDefinition wanted = issuer.definition();
      IssuerInfo info = issuers.get(wanted.name());
      IssuerDefinition current = info == null ? null : IssuerDefinition.of(info);
      IssuerDifference difference = IssuerDifference.of(current, wanted, prunes);
      differences.put(wanted.name(), difference);
      if (!difference.equals(IssuerDifference.of(current, wanted, true))) {
        notes.accept(KEPT + "further grants of " + issuer.label());
      }
    }
    for (IssuerInfo other : all) {
      if (prunes) {
        differences.putIfAbsent(
            other.name(), IssuerDifference.deleting(IssuerDefinition.of(other)));
      } else if (!differences.containsKey(other.name())) {
        notes.accept(KEPT + "issuer " + other.name());
      }
    }
  }

  /** The roles of each tenant that issuers grant now, and won't afterwards. */
  private Map<String, Set<String>> revokedRoles() {
    Map<String, Set<String>> roles = new HashMap<>();
    List<Grant> staying = new ArrayList<>();
    for (IssuerDifference difference : differences.values()) {
      for (Grant grant : difference.removed()) {
        roles.computeIfAbsent(grant.tenant(), none -> new HashSet<>()).addAll(grant.roles());
      }
      staying.addAll(difference.kept());
    }
    for (Grant grant : staying) {
      roles.getOrDefault(grant.tenant(), new HashSet<>()).remove(grant.roles().get(0));
    }
    return roles;
  }

  private void planTenant(TenantDefinition wanted, String own, Set<String> revoked) {
    String name = wanted.name();
    // The cluster would only say that the tenant does not exist.
    if (!own.equals(Principal.SYSTEM_TENANT) && !own.equals(name)) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only operators can apply the files of another tenant than their own");
    }
    TenantChange change = new TenantPlanner(client, prunes, notes).plan(wanted, revoked);
    tenants.put(name, change);
    List<String> lines = PlanText.tenant(change.before(), change.after(), change.keys());
    if (!lines.isEmpty()) {
      Runnable write =
          () -> {
            var _ = client.admin().call(change.request());
            granted.created(name);
          };
      steps.add(
          new Step(change.before() == null ? "create" : "update", "tenant " + name, lines, write));
    }
  }

  private void checkIssuer(Declared<IssuerDefinition> declared, DefinitionFiles files) {
    IssuerDefinition wanted = declared.definition();
    IssuerDifference difference = Objects.requireNonNull(differences.get(wanted.name()));
    int earlier = errors.count();
    for (Grant grant : wanted.grants()) {
      errors.check(declared, () -> checkRoles(grant));
    }
    for (Grant grant : difference.added()) {
      errors.check(declared, () -> noteTenant(grant.tenant(), files));
    }
    // The cluster can't check the grants of tenants and roles that don't exist yet.
    boolean areTenantsKnown = errors.count() == earlier;
    List<Grant> checkable =
        difference.added().stream()
            .filter(grant -> areTenantsKnown && !files.hasTenant(grant.tenant()))
            .toList();
    errors.check(
        declared,
        () ->
            (difference.isEmpty()
                    ? Optional.ofNullable(issuers.get(wanted.name())).map(IssuerInfo::warning)
                    : writer(wanted.name())
                        .check(
                            new IssuerDifference(difference.before(), wanted, List.of(), checkable),
                            wanted))
                .ifPresent(
                    warning -> notes.accept("warning: " + declared.label() + ": " + warning)));
  }

  /** A tenant of the files that has no change has an error, which is already reported. */
  private void noteTenant(String name, DefinitionFiles files) {
    TenantChange change = tenants.get(name);
    if (change != null && change.before() == null) {
      granted.notePlanned(name);
    } else if (change != null || !files.hasTenant(name)) {
      granted.noteExisting(name);
    }
  }

  private void checkRoles(Grant grant) {
    if (grant.roles().isEmpty()) {
      throw QuorateException.invalid("a grant needs roles");
    }
    TenantChange change = tenants.get(grant.tenant());
    boolean isStaff = grant.tenant().equals(Principal.SYSTEM_TENANT);
    for (String role : grant.roles()) {
      if (change != null
          && !Definitions.roles(change.after()).containsKey(role)
          && Role.ofId(role, isStaff).isEmpty()) {
        throw QuorateException.invalid("tenant " + grant.tenant() + " has no role " + role);
      }
    }
  }

  private IssuerWriter writer(String name) {
    IssuerInfo current = issuers.get(name);
    return new IssuerWriter(client.admin(), granted, name, current == null ? null : current.etag());
  }

  private void planIssuer(String name, IssuerDifference difference) {
    IssuerWriter writer = writer(name);
    List<Grant> first = difference.removed().stream().filter(this::isForChangedRole).toList();
    if (!first.isEmpty()) {
      addStep(removals, name, difference.only(first), writer);
    }
    addStep(steps, name, difference.without(first), writer);
  }

  /** Its holders must not keep a role that is widened, even if a later step fails. */
  private boolean isForChangedRole(Grant grant) {
    TenantChange change = tenants.get(grant.tenant());
    String role = grant.roles().get(0);
    return change != null
        && Definitions.roles(change.before()).containsKey(role)
        && !Objects.equals(
            Definitions.roles(change.before()).get(role),
            Definitions.roles(change.after()).get(role));
  }

  private static void addStep(
      List<Step> steps, String name, IssuerDifference difference, IssuerWriter writer) {
    if (!difference.isEmpty()) {
      String action =
          difference.before() == null ? "create" : difference.after() == null ? "delete" : "update";
      steps.add(
          new Step(
              action,
              "issuer " + name,
              PlanText.issuer(difference),
              () -> writer.write(difference)));
    }
  }
}
