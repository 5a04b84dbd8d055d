package io.quorate.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.IssuerInfo.Grant;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.client.admin.TenantDefinition.CustomRole;
import io.quorate.client.admin.TenantDefinition.User;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The lines of a plan. Each right that is given (+) or taken (-) has a line of its own. */
final class PlanText {
  private PlanText() {}

  /**
   * The changes of a tenant.
   *
   * @param keys at least the API keys of the users that are deleted or enabled
   */
  static List<String> tenant(
      @Nullable TenantDefinition before, TenantDefinition after, List<ApiKeyInfo> keys) {
    List<String> lines = new ArrayList<>(DefinitionText.settings(before, after));
    lines.addAll(versionRules(Definitions.versionRules(before), Definitions.versionRules(after)));
    Map<String, CustomRole> oldRoles = Definitions.roles(before);
    Map<String, CustomRole> roles = Definitions.roles(after);
    for (String name : names(oldRoles, roles)) {
      String role = "role " + name;
      if (oldRoles.containsKey(name) != roles.containsKey(name)) {
        lines.add((roles.containsKey(name) ? "+ " : "- ") + role);
      }
      List<String> old = rights(oldRoles.get(name));
      List<String> next = rights(roles.get(name));
      addMissing(lines, "+ " + role + " may ", next, old);
      addMissing(lines, "- " + role + " may no longer ", old, next);
    }
    Map<String, User> oldUsers = Definitions.users(before);
    Map<String, User> users = Definitions.users(after);
    for (String name : names(oldUsers, users)) {
      lines.addAll(user(name, oldUsers.get(name), users.get(name), keys));
    }
    return lines;
  }

  private static List<String> versionRules(
      Map<String, Integer> before, Map<String, Integer> after) {
    List<String> lines = new ArrayList<>();
    for (String keys : names(before, after)) {
      String rule = "keep_versions for " + keys + ": ";
      Integer old = before.get(keys);
      Integer next = after.get(keys);
      if (old == null) {
        lines.add("+ " + rule + next);
      } else if (next == null) {
        lines.add("- " + rule + old);
      } else if (!old.equals(next)) {
        lines.add("~ " + rule + old + " -> " + next);
      }
    }
    return lines;
  }

  private static List<String> user(
      String name, @Nullable User before, @Nullable User after, List<ApiKeyInfo> keys) {
    String user = "user " + name;
    List<String> lines = new ArrayList<>();
    List<String> old = before == null ? List.of() : before.roles();
    List<String> next = after == null ? List.of() : after.roles();
    boolean wasDisabled = before != null && before.disabled();
    boolean isEnabled = wasDisabled && after != null && !after.disabled();
    if (after == null) {
      lines.add("- " + user);
    } else if (before == null) {
      lines.add("+ " + user + (after.serviceAccount() ? " (service account)" : ""));
    }
    if (isEnabled) {
      lines.add("+ " + user + " is enabled, and can sign in again");
      next.stream()
          .filter(old::contains)
          .forEach(role -> lines.add("+ " + user + " regains the role " + role));
    } else if (!wasDisabled && after != null && after.disabled()) {
      lines.add("- " + user + " is disabled");
    }
    addMissing(lines, "+ " + user + " gains the role ", next, old);
    addMissing(lines, "- " + user + " loses the role ", old, next);
    for (ApiKeyInfo key : isEnabled || after == null ? keys : List.<ApiKeyInfo>of()) {
      if (key.username().equals(name)) {
        lines.add(
            (isEnabled ? "+ " + user + " regains" : "- " + user + " loses")
                + " the API key %s (%s), %s"
                    .formatted(key.id(), shown(key.name()), lastUsed(List.of(key))));
      }
    }
    return lines;
  }

  /** The most recent use of any of these keys. */
  static String lastUsed(List<ApiKeyInfo> keys) {
    return keys.stream()
        .map(ApiKeyInfo::lastUsedAt)
        .filter(Objects::nonNull)
        .map(Instant::parse)
        .max(Instant::compareTo)
        .map(at -> Math.max(0, Duration.between(at, Instant.now()).toMillis()))
        .map(ms -> "last used " + Units.duration(ms) + " ago")
        .orElse("never used");
  }

  private static List<String> rights(@Nullable CustomRole role) {
    List<String> rights = new ArrayList<>();
    for (KeyGrant grant : role == null ? List.<KeyGrant>of() : role.grants()) {
      GrantInfo keys = grant.info();
      for (String verb : grant.verbs()) {
        boolean reads = verb.equals("read");
        rights.add(RecordFormatter.grant(new GrantInfo(reads, !reads, keys.start(), keys.end())));
      }
    }
    return rights;
  }

  static List<String> issuer(IssuerDifference difference) {
    IssuerDefinition before = difference.before();
    IssuerDefinition after = difference.after();
    List<String> lines = new ArrayList<>();
    if (after != null) {
      lines.addAll(
          DefinitionText.settings(before == null ? null : before.settings(), after.settings()));
    }
    if (before != null && after != null) {
      if (!Objects.equals(before.usernameClaim(), after.usernameClaim())) {
        lines.add("! its users get other names, so those who are disabled can sign in again");
      }
      if (before.singleSignOn() && !after.singleSignOn()) {
        lines.add("! its users are signed out, and can't sign in with a browser any more");
      }
      boolean isMoved = !before.url().equals(after.url());
      if (isMoved || !before.audience().equals(after.audience())) {
        String other = isMoved ? "another provider" : "another audience";
        lines.add("! all its grants go to the tokens of " + other);
        difference.kept().forEach(grant -> lines.add(grant("~", grant, "has") + " at " + other));
      }
    }
    difference.added().forEach(grant -> lines.add(grant("+", grant, "gains")));
    difference.removed().forEach(grant -> lines.add(grant("-", grant, "loses")));
    return lines;
  }

  private static String grant(String sign, Grant grant, String verb) {
    return "%s %s %s the role %s in tenant %s"
        .formatted(
            sign,
            shown(grant.claim() + "=" + grant.value()),
            verb,
            grant.roles().get(0),
            grant.tenant());
  }

  /** Escapes line breaks, with which a name could fake or hide lines of the plan. */
  private static String shown(String text) {
    return RecordFormatter.text(text.getBytes(UTF_8));
  }

  private static void addMissing(
      List<String> lines, String start, List<String> from, List<String> in) {
    from.stream()
        .distinct()
        .filter(item -> !in.contains(item))
        .forEach(item -> lines.add(start + item));
  }

  private static Iterable<String> names(Map<String, ?> some, Map<String, ?> others) {
    TreeSet<String> names = new TreeSet<>(some.keySet());
    names.addAll(others.keySet());
    return names;
  }
}
