package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declared state of a tenant, as {@code quorate apply} reads it. A member that is absent is
 * left as it is. A member that is present is replaced as a whole, except that a disabled user stays
 * disabled unless its entry says otherwise, and a schedule keeps the rules of retention that it
 * omits.
 */
public record TenantDefinition(
    @Schema(maxLength = 63) String name,
    @Schema(value = "A power of two, 16 by default; can't be changed", minimum = 1)
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Integer shards,
    @Schema("Groups dedicated to the tenant; only a move changes them")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable List<String> allowedGroups,
    @Schema("Whether etcd's API serves it") @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Boolean etcd,
    @Schema("A time span, or `default` for the cluster's window")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String historyWindow,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StorageQuota quota,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TenantRates rates,
    @Schema("An empty object means no schedule") @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Schedule backupSchedule,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<CustomRole> roles,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<User> users,
    @Schema("Rules for keeping versions; responses omit an empty list")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable List<VersionRuleInfo> keepVersions) {
  public static final String DEFAULT_WINDOW = "default";

  public TenantDefinition {
    if (historyWindow != null
        && !historyWindow.equals(DEFAULT_WINDOW)
        && TimeSpan.parseMs(historyWindow).orElse(0) == 0) {
      throw QuorateException.invalid(
          "'history_window' must be a time span such as 90s or 10m, or default");
    }
    requireUnique("role", Lists.copyOrEmpty(roles).stream().map(CustomRole::name));
    requireUnique("user", Lists.copyOrEmpty(users).stream().map(User::name));
    requireUnique(
        "prefix",
        Lists.copyOrEmpty(keepVersions).stream()
            .map(rule -> '"' + PercentEncoder.visible(rule.prefix()) + '"'));
  }

  /** Creates a definition that leaves the rules for keeping versions as they are. */
  public TenantDefinition(
      String name,
      @Nullable Integer shards,
      @Nullable List<String> allowedGroups,
      @Nullable Boolean etcd,
      @Nullable String historyWindow,
      @Nullable StorageQuota quota,
      @Nullable TenantRates rates,
      @Nullable Schedule backupSchedule,
      @Nullable List<CustomRole> roles,
      @Nullable List<User> users) {
    this(
        name,
        shards,
        allowedGroups,
        etcd,
        historyWindow,
        quota,
        rates,
        backupSchedule,
        roles,
        users,
        null);
  }

  private static void requireUnique(String kind, Stream<String> names) {
    Set<String> seen = new HashSet<>();
    names.forEach(name -> {
      if (!seen.add(name)) {
        throw QuorateException.invalid(kind + " " + name + " is listed twice");
      }
    });
  }

  /** A backup schedule, with the members of {@link BackupRequests.ScheduleBackups}. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Schedule(
      @Nullable String cron,
      @Nullable String timeZone,
      @Schema(minimum = 1, maximum = 1_000) @Nullable Integer keep,
      @Schema(maximum = 1_000) @Nullable Integer keepDays,
      @Schema(maximum = 1_000) @Nullable Integer keepWeeks,
      @Schema(maximum = 1_000) @Nullable Integer keepMonths,
      @Schema(format = Schema.TIME_SPAN) @Nullable String keepWithin,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean trial,
      @Schema(values = {JobInfo.LOW, JobInfo.NORMAL, JobInfo.HIGH}) @Nullable String priority) {

    public static final Schedule NONE =
        new Schedule(null, null, null, null, null, null, null, false, null);
  }

  /** A role that grants ranges of keys. */
  public record CustomRole(String name, List<KeyGrant> grants) {
    public CustomRole {
      grants = Lists.copyOrEmpty(grants);
    }
  }

  /**
   * A user. A new one has no usable password or API key until one is issued.
   *
   * @param declaredDisabled the member {@code disabled}; only {@link Boolean#FALSE} enables a user
   */
  public record User(
      String name,
      List<String> roles,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean serviceAccount,
      @Schema("Absent: the user stays as it is. Responses never have `false`")
          @JsonProperty("disabled")
          @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable Boolean declaredDisabled) {
    public User {
      roles = Lists.copyOrEmpty(roles);
    }

    /** Creates a user that is disabled, or stays as it is. {@link #withDisabled} can enable it. */
    public User(String name, List<String> roles, boolean serviceAccount, boolean disabled) {
      this(name, roles, serviceAccount, declared(disabled));
    }

    private static @Nullable Boolean declared(boolean disabled) {
      return disabled ? true : null;
    }

    /** Whether the definition says that the user is disabled. */
    public boolean disabled() {
      return Boolean.TRUE.equals(declaredDisabled);
    }

    /** Returns a definition that disables or enables the user. */
    public User withDisabled(boolean disabled) {
      return new User(name, roles, serviceAccount, Boolean.valueOf(disabled));
    }
  }
}
