package io.quorate.system.acceptance.access.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Who may do what, by the rules of the manual. Not thread-safe. */
final class AccessModel {
  /** The prefixes that custom roles can give. */
  static final List<String> PREFIXES = List.of("a/", "b/");

  /** The name of the one custom role that a tenant can have. */
  static final String CUSTOM_ROLE = "team";

  static final String ISSUER = "corp";
  static final String MANAGE = "manage users";

  /**
   * @param password empty if nobody knows one
   */
  record User(Set<String> roles, boolean disabled, String password, Set<String> apiKeys) {
    static final User NEW = new User(Set.of(), false, "", Set.of());

    User withRoles(Set<String> changed) {
      return new User(changed, disabled, password, apiKeys);
    }

    User withDisabled(boolean changed) {
      return new User(roles, changed, password, apiKeys);
    }

    User withPassword(String changed) {
      return new User(roles, disabled, changed, apiKeys);
    }

    User withApiKeys(Stream<String> changed) {
      return new User(roles, disabled, password, changed.collect(Collectors.toSet()));
    }
  }

  /** The claim and the value of a grant. */
  record Holder(String claim, String value) {}

  /** Somebody with an account at the provider. */
  record Person(String subject, String group, String email, boolean isVerified) {
    String username() {
      return ISSUER + ":" + subject;
    }

    boolean is(Holder holder) {
      return holder.equals(new Holder("groups", group))
          || (isVerified && holder.equals(new Holder("email", email)));
    }
  }

  /** One tenant, from its creation to its purge. */
  static final class Tenant {
    /** Stored in its keys, and different for each tenant of the same name. */
    final String id;

    final Map<String, User> users = new TreeMap<>();
    final Map<Holder, String> grants = new LinkedHashMap<>();
    final Set<String> blocked = new TreeSet<>();

    /** The prefix of the custom role; empty if there is none. */
    String prefix = "";

    Tenant(String id) {
      this.id = id;
    }

    boolean usesCustomRole() {
      return grants.containsValue(CUSTOM_ROLE)
          || users.values().stream().anyMatch(user -> user.roles().contains(CUSTOM_ROLE));
    }

    Set<String> rights(Stream<String> roles) {
      return roles.flatMap(this::rightsOf).collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<String> rightsOf(String role) {
      return switch (role) {
        case "reader" -> PREFIXES.stream().map(one -> read(one, id));
        case "writer" ->
            Stream.concat(rightsOf("reader"), PREFIXES.stream().map(AccessModel::write));
        case "owner" -> Stream.concat(rightsOf("writer"), Stream.of(MANAGE));
        default -> Stream.of(read(prefix, id), write(prefix));
      };
    }
  }

  final Map<String, Tenant> tenants = new TreeMap<>();
  boolean hasIssuer;

  static String read(String prefix, String tenantId) {
    return "read " + prefix + " of " + tenantId;
  }

  static String write(String prefix) {
    return "write " + prefix;
  }

  AccessModel copy() {
    AccessModel copy = new AccessModel();
    copy.hasIssuer = hasIssuer;
    tenants.forEach((name, tenant) -> {
      Tenant same = new Tenant(tenant.id);
      same.users.putAll(tenant.users);
      same.grants.putAll(tenant.grants);
      same.blocked.addAll(tenant.blocked);
      same.prefix = tenant.prefix;
      copy.tenants.put(name, same);
    });
    return copy;
  }

  /** The rights of the enabled user who has a secret; empty if nobody can sign in with it. */
  Optional<Set<String>> rightsOfSecret(String tenantName, String secret) {
    return Optional.ofNullable(tenants.get(tenantName))
        .flatMap(tenant ->
            tenant.users.values().stream()
                .filter(user -> user.password().equals(secret) || user.apiKeys().contains(secret))
                .filter(user -> !user.disabled())
                .findFirst()
                .map(user -> tenant.rights(user.roles().stream())));
  }

  /** The rights that grants give somebody; empty if that person can't sign in. */
  Optional<Set<String>> rightsOfPerson(String tenantName, Person person) {
    return Optional.ofNullable(tenants.get(tenantName))
        .filter(tenant -> !tenant.blocked.contains(person.username()))
        .map(tenant ->
            tenant.rights(
                tenant.grants.entrySet().stream()
                    .filter(grant -> person.is(grant.getKey()))
                    .map(Map.Entry::getValue)))
        .filter(rights -> !rights.isEmpty());
  }

  /**
   * Applies a file without pruning. It sets what it lists, but enables nobody and has no secrets.
   *
   * @param newTenant creates the tenants that don't exist
   */
  void apply(AccessModel file, Function<String, Tenant> newTenant) {
    hasIssuer |= file.hasIssuer;
    file.tenants.forEach((name, wanted) -> {
      Tenant tenant = tenants.computeIfAbsent(name, newTenant);
      if (!wanted.prefix.isEmpty()) {
        tenant.prefix = wanted.prefix;
      }
      tenant.grants.putAll(wanted.grants);
      wanted.users.forEach((username, listed) -> {
        User current = tenant.users.getOrDefault(username, User.NEW);
        tenant.users.put(
            username,
            current
                .withRoles(listed.roles())
                .withDisabled(current.disabled() || listed.disabled()));
      });
    });
  }
}
