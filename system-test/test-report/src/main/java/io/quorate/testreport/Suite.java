package io.quorate.testreport;

/**
 * The JUnit tags that divide the slow tests into suites of about eight minutes on two cores. {@code
 * system-test/suite} reads the names in this file.
 */
public final class Suite {
  /**
   * Released data and guides, permissions, membership, costs, and the tests of the checkers and
   * scripts. Every CI run includes it.
   */
  public static final String BASE = "base";

  /** Users, roles, tenants, the audit log and TLS. */
  public static final String ACCESS = "access";

  /** Backups, archives, restores and erasure. */
  public static final String BACKUP = "backup";

  /** The CLI, the Java client, locks and long-lived streams. */
  public static final String CLIENTS = "clients";

  /** Jobs, the autopilot, moves, and the simulations. */
  public static final String CONTROL = "control";

  /** The etcd API. */
  public static final String ETCD = "etcd";

  /** The guides and tutorials. */
  public static final String MANUAL = "manual";

  /** The ways from etcd and back to it, and restores beside etcd's clients. */
  public static final String MIGRATION = "migration";

  /** Replication, snapshots, stores and restarts. */
  public static final String RAFT = "raft";

  /** The launcher, starts and stops. */
  public static final String START = "start";

  /** The web UI's pages for signing in, users and teams. */
  public static final String UI_ACCESS = "ui-access";

  /** The web UI's pages for operators. */
  public static final String UI_CLUSTER = "ui-cluster";

  /** The web UI's key browser. */
  public static final String UI_KEYS = "ui-keys";

  private Suite() {}
}
