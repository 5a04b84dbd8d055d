package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.LeaderChangeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.testreport.LongTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The overview's cluster map and the pages that it leads to, on fake nodes. */
@LongTest
final class ClusterMapUiIT {
  private static final int PHONE = 360;
  private static final int FIRST_TENANT_ID = 10;
  private static final long MIB = 1 << 20;
  private static final List<String> LARGE_TENANTS =
      List.of("payments", "search", "checkout", "ledger");

  private static Chromium chromium;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @AfterAll
  static void stop() {
    chromium.close();
  }

  @Test
  void theLeaderZonesAreShownAndSet() {
    try (GatewayOnFakes cluster = cluster(6, 3, 4, 0);
        Screen screen = signIn(cluster)) {
      List<String> sent = new ArrayList<>();
      List<String> conditions = new ArrayList<>();
      screen.page.route(
          url -> url.endsWith("/v1/leader-zones"),
          route -> {
            if (route.request().method().equals("PUT")) {
              sent.add(route.request().postData());
              conditions.add(route.request().headers().getOrDefault("if-match", "none"));
              route.fulfill(new Route.FulfillOptions().setStatus(204));
            } else {
              route.resume();
            }
          });
      screen.page.locator("nav a[href$='/nodes']").click();
      awaitText(screen.page.locator("q-leader-zones"), "any zone", "z1", "n1, n4");
      for (String zones : List.of("z2, z1", "")) {
        screen.button("Set zones…").click();
        screen.page.getByLabel("Zones, the best first").fill(zones);
        screen.button("Set the leader zones").click();
        screen.waitForText("Leader zones set");
      }
      assertThat(sent).containsExactly("{\"zones\":[\"z2\",\"z1\"]}", "{\"zones\":[]}");
      assertThat(conditions).allMatch(tag -> tag.matches("\"[0-9a-f]{32}\""));
      assertThat(screen.shoot("leader-zones").axe()).isEmpty();
    }
  }

  @Test
  void aSmallClusterShowsEachReplicaTenantAndMove() {
    try (GatewayOnFakes cluster = cluster(6, 3, 4, 40);
        Screen screen = signIn(cluster)) {
      screen.link("g1 on n2: leaving for n5").waitFor();
      awaitText(screen.page.locator(".zone").first(), "Zone z1", "2 nodes", "n1", "n4");
      screen.link("g1 on n5: arriving from n2").waitFor();
      screen.link("g2 on n3: leader").waitFor();
      awaitText(
          screen.page.locator(".map-moves"),
          "Replica of g1",
          "n2",
          "n5",
          "by the autopilot",
          "Shards 0-7 of checkout",
          "g2",
          "g3",
          "by ada",
          "25.0 MiB of 100 MiB");
      awaitText(
          screen.page.locator(".map-groups [data-group=g2]"),
          "checkout",
          "300 MiB",
          "ledger",
          "10 others",
          "checkout to g3");
      assertClean(screen, "map-small");

      screen.link("n1").focus();
      press(screen, "ArrowDown");
      assertThat(screen.focused()).isEqualTo("n4");
      press(screen, "ArrowRight");
      assertThat(screen.focused()).isEqualTo("g1");
      screen.page.locator(".chip[data-group=g1][data-marked]").nth(3).waitFor();
      press(screen, "Tab", "ArrowDown", "ArrowDown", "Enter");
      screen.heading("g2").waitFor();
      awaitText(
          screen.page.locator(".contents"), "Tenants", "12", "checkout", "300 MiB", "10 others");
      screen.waitForText("Shards 0-7 of checkout");
      assertClean(screen, "map-group");

      screen.open("/ui/jobs").link("group g1").waitFor();
      assertClean(screen, "map-jobs");
      screen.open("/ui/nodes").button("Restart nodes…").click();
      awaitCount(screen.page.locator("dialog input[type=checkbox]"), 6);
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void aLargeClusterStaysReadableAndItsDeadNodeStandsOut() {
    try (GatewayOnFakes cluster = cluster(50, 5, 200, 10_000);
        Screen screen = signIn(cluster)) {
      screen.link("n50").waitFor();
      cluster.killNode("n20");
      screen.link("12 need attention").waitFor();

      Locator map = screen.page.locator("q-topology");
      awaitCount(map.locator(".map-node.bad:has(a:text-is('n20')) .pip.down"), 12);
      awaitCount(map.locator(".map-tiles a"), 201);
      assertThat(map.locator("*").count()).as("elements").isLessThan(3_500);
      assertThat(map.locator("a:not([tabindex='-1'])").count()).as("stops of Tab").isLessThan(10);
      assertThat(map.boundingBox().height).isLessThan(2_000);
      assertThat(millisPerUpdate(screen)).isLessThan(Boolean.getBoolean("limits") ? 50 : 500);
      map.locator(".map-tiles [data-group=g77]").hover();
      screen.page.locator(".map-detail [data-group=g77]").waitFor();
      awaitText(map.locator(".map-detail"), "search", "50 others");
      assertClean(screen, "map-large");

      screen.link("12 need attention").click();
      screen.button("Add a group…").waitFor();
      awaitCount(screen.page.locator("tbody tr"), 12);
      assertClean(screen, "map-groups");
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void aDeadNodeIsReportedOnceAndUnknownFiguresAreNotZero() {
    try (GatewayOnFakes cluster = new GatewayOnFakes(7, 3, (state, catalog) -> {});
        Screen screen = signIn(cluster)) {
      screen.heading("Healthy").waitFor();
      cluster.killNode("n6");
      screen.waitForText("Node n6 is unreachable.");
      awaitCount(screen.page.locator(".finding"), 0);
      awaitCount(screen.page.getByText("Size unknown"), 0);
      screen.link("g3 on n6: down").waitFor();
      screen.page.locator(".outage summary:has-text('n6')").click();
      screen.page.locator(".outage code:text-is('quorate cluster drain n6')").waitFor();
      assertThat(screen.shoot("dead-node").axe()).isEmpty();

      cluster.killNode("n4");
      cluster.killNode("n5");
      screen.waitForText("1 of 4 groups unknown");
      awaitCount(screen.page.locator(".finding-foot code:not(:text-is('no_quorum'))"), 0);
      screen.page.locator(".remedy code:text-is('quorate cluster recover g3')").waitFor();
      awaitText(screen.page.locator(".map-groups [data-group=g3]"), "Size unknown");
      screen.shoot("lost-quorum").open("/ui/groups").link("g3").waitFor();
      assertThat(screen.page.locator("tr:has(a:text-is('g3')) td.num").allInnerTexts())
          .containsOnly("–");
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void anImpairedNodeAndTheChangesOfLeaderThatItCausedAreNamed() {
    try (GatewayOnFakes cluster = new GatewayOnFakes(3, 2, (state, catalog) -> hangN1(state));
        Screen screen = signIn(cluster)) {
      awaitText(screen.page.locator(".map-node:has(a:text-is('n1'))"), "Hung disk");
      screen.link("g1 on n1: down").waitFor();
      screen.waitForText("the disk of n1 was slow (4)");
      assertClean(screen, "impaired-overview");

      screen.open("/ui/nodes");
      awaitText(screen.page.locator("tr:has(a:text-is('n1'))"), "Up", "Hung disk");
      assertClean(screen, "impaired-nodes");
      screen.open("/ui/nodes/n1");
      awaitText(screen.page.locator("tr:has(a:text-is('g1'))"), "serves");
      screen.open("/ui/groups/g1");
      awaitText(screen.page.locator("main"), "Hung disk", "Changes of leader", "n1 was slow");
      assertClean(screen, "impaired-group");
      screen.open("/ui/metrics").waitForText("n2 leads g1, because the disk of n1 was slow");
      assertThat(screen.shoot("impaired-events").complaints()).isEmpty();
    }
  }

  @Test
  void aSilentNodeThatOthersReachIsNotOfferedForReplacement() {
    try (GatewayOnFakes cluster =
            new GatewayOnFakes(
                5, 1, (state, catalog) -> state.node("n1", n1 -> n1.addConnectedNodes("n4")));
        Screen screen = signIn(cluster)) {
      cluster.stallNode("n4");
      screen.waitForText("It is running, because other nodes reach it.");
      awaitCount(screen.page.locator(".outage button"), 0);
    }
  }

  private static void hangN1(TestCluster state) {
    state.node(
        "n1",
        n1 ->
            n1.addFindingsBuilder()
                .setSeverity("error")
                .setCode("slow_disk")
                .setMessage("the disk of n1 hangs")
                .setRemedy("Check the disk."));
    for (int term = 2; term <= 5; term++) {
      LeaderChangeStatus.Builder change =
          LeaderChangeStatus.newBuilder()
              .setTerm(term)
              .setLeaderId("n2")
              .setPreviousId("n1")
              .setCause("disk")
              .setUnplanned(true)
              .setAtMs(System.currentTimeMillis() - (5 - term) * 20_000L);
      state.replica("g1", "n2", replica -> replica.addLeaderChanges(change));
    }
  }

  private static Screen signIn(GatewayOnFakes cluster) {
    return new Screen(chromium.browser(), cluster.url(), ColorScheme.LIGHT, Screen.WIDE)
        .open("/ui/")
        .signIn("system", cluster.username(), cluster.password());
  }

  /** A busy fake node can miss a probe, and is then shown as down until the next one. */
  private static void awaitCount(Locator parts, int count) {
    parts.page().waitForCondition(() -> parts.count() == count);
  }

  /** Waits until an element shows these words in this order. */
  private static void awaitText(Locator part, String... words) {
    Pattern sequence =
        Pattern.compile(
            Stream.of(words).map(Pattern::quote).collect(Collectors.joining(".*")), Pattern.DOTALL);
    part.page().waitForCondition(() -> sequence.matcher(part.innerText()).find());
  }

  private static void press(Screen screen, String... keys) {
    List.of(keys).forEach(screen.page.keyboard()::press);
  }

  /** The least time of five in which the map draws a new overview. */
  private static double millisPerUpdate(Screen screen) {
    Object millis =
        screen.page.evaluate(
            """
            async () => {
              const map = document.querySelector('q-topology');
              let least = Infinity;
              for (let i = 0; i < 5; i++) {
                map.overview = structuredClone(map.overview);
                const start = performance.now();
                await map.updateComplete;
                map.getBoundingClientRect();
                least = Math.min(least, performance.now() - start);
              }
              return least;
            }
            """);
    System.out.println("the map draws an overview in " + millis + " ms");
    return ((Number) millis).doubleValue();
  }

  /** Checks the page in both colour schemes and widths, and leaves it wide. */
  private static void assertClean(Screen screen, String name) {
    assertThat(screen.page.locator("main button.primary").count()).isLessThan(2);
    for (int width : List.of(PHONE, Screen.WIDE)) {
      screen.page.setViewportSize(width, 860);
      for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
        screen.page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        String view = name + "-" + width + "-" + scheme.name().toLowerCase(Locale.ROOT);
        assertThat(screen.shoot(view).axe()).as(view).isEmpty();
        assertThat(screen.overflows()).as(view).isFalse();
      }
    }
  }

  /** Each group has two large tenants, and its share of the small ones. Two jobs are running. */
  private static GatewayOnFakes cluster(int nodes, int zones, int groups, int smallTenants) {
    return new GatewayOnFakes(
        nodes,
        groups,
        (state, catalog) -> {
          for (int i = 0; i < nodes; i++) {
            catalog.getNodesBuilder(i).setZone("z" + (1 + i % zones));
          }
          int firstSmallId = FIRST_TENANT_ID + LARGE_TENANTS.size();
          for (int i = 0; i < LARGE_TENANTS.size(); i++) {
            catalog
                .addTenantsBuilder()
                .setTenantId(FIRST_TENANT_ID + i)
                .setName(LARGE_TENANTS.get(i))
                .setShards(1_024);
          }
          for (int i = 0; i < smallTenants; i++) {
            catalog
                .addTenantsBuilder()
                .setTenantId(firstSmallId + i)
                .setName("team-" + i)
                .setShards(1);
            catalog
                .addRoutesBuilder()
                .setTenantId(firstSmallId + i)
                .setGroupId("g" + (1 + i % groups));
          }
          for (int group = 1; group <= groups; group++) {
            fill(state, catalog, group);
          }
          addMoves(catalog);
        });
  }

  private static void fill(TestCluster state, CatalogView.Builder catalog, int group) {
    String groupId = "g" + group;
    ReplicaStatus.Builder load =
        ReplicaStatus.newBuilder().setDataBytes(60 * MIB).setOperationsPerSecond(900);
    for (int i = 0; i < 2; i++) {
      int tenantId = FIRST_TENANT_ID + (group + i) % LARGE_TENANTS.size();
      long bytes = (1 + group % 7) * 100L * MIB / (1 + 2 * i);
      catalog
          .addRoutesBuilder()
          .setTenantId(tenantId)
          .setGroupId(groupId)
          .setFirstShard(group)
          .setLastShard(group);
      load.setDataBytes(load.getDataBytes() + bytes)
          .addTenantsBuilder()
          .setTenantId(tenantId)
          .setDataBytes(bytes)
          .setOperationsPerSecond(400);
    }
    state.replica(groupId, state.leaderOf(groupId), leader -> leader.mergeFrom(load.build()));
  }

  private static void addMoves(CatalogView.Builder catalog) {
    catalog
        .addJobsBuilder()
        .setJobId(7)
        .setKind("member.replace")
        .setTarget("group/g1")
        .addChanging("g1")
        .setAutopilotReason("n2 has the most replicas");
    GroupChange.Builder change = catalog.getGroupsBuilder(1).getChangeBuilder().setJobId(7);
    change.getBeforeBuilder().addAllVoters(List.of("n2", "n3", "n4"));
    change.getWantedBuilder().addAllVoters(List.of("n3", "n4", "n5"));

    JobRecord.Builder move =
        catalog
            .addJobsBuilder()
            .setJobId(8)
            .setKind("tenant.move")
            .setTarget("tenant/checkout")
            .setCopyBytes(100 * MIB)
            .setStartedAtMs(System.currentTimeMillis());
    move.getActorBuilder().setSubject("ada");
    move.getMoveBuilder()
        .setTenant("checkout")
        .setTarget("g3")
        .setLastShard(7)
        .setTotalShards(8)
        .setMovedBytes(25 * MIB)
        .getCurrentBuilder()
        .setTenantId(FIRST_TENANT_ID + 2)
        .setLastShard(7)
        .setSource("g2")
        .setTarget("g3");
  }
}
