package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The forms that change members, and the layout of operators' pages, in front of five fake nodes.
 */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class OperatorFormsUiIT {
  private static final String FAILED_JOB =
      """
      {"job_id":"7","kind":"backup.restore","target":"backup/acme-20261231-3f9a1c-12","trial":true,
       "state":"failed","started_at":"2027-01-01T00:00:00Z","ended_at":"2027-01-01T00:00:01Z",
       "error":"the file g1-0-7.qsnap is damaged: its checksum differs from that in the manifest; use an earlier backup"}
      """;

  private static Chromium chromium;
  private static GatewayOnFakes cluster;

  private Screen screen;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
    cluster = new GatewayOnFakes(5, 5, (state, catalog) -> {});
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
    if (chromium != null) {
      chromium.close();
    }
  }

  @BeforeEach
  void openWindow() {
    cluster.nodes().changes.clear();
    screen = new Screen(chromium.browser(), cluster.url(), ColorScheme.LIGHT, Screen.WIDE);
  }

  @AfterEach
  void closeWindow() {
    screen.close();
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  void twoNodesAreAddedInOnePlan() {
    open("/ui/groups/meta");
    screen.page.getByLabel("Change members").selectOption("add");
    screen.page.locator("q-members").getByLabel("n4").check();
    screen.page.locator("q-members").getByLabel("n5").check();
    assertThat(screen.shootDownTo("q-members form", "add-voters").axe()).isEmpty();
    screen.button("Review the change…").click();
    screen.button("Add n4 and n5 to meta").click();

    assertThat(submittedSteps())
        .singleElement()
        .satisfies(
            step -> assertThat(step.getVotersList()).containsExactly("n1", "n2", "n3", "n4", "n5"));
  }

  @Test
  void aClusterWithRegisteredMachinesShowsTheJoinCommand() {
    String token = "qm1_" + "x".repeat(160);
    List<String> requests = new ArrayList<>();
    screen.page.route(
        "**/admin/v1/machines",
        route ->
            route.fulfill(new Route.FulfillOptions().setBody("{\"items\":[{\"name\":\"n1\"}]}")));
    screen.page.route(
        "**/admin/v1/machine-tokens",
        route -> {
          requests.add(route.request().postData());
          route.fulfill(
              new Route.FulfillOptions()
                  .setBody(
                      "{\"token\":\"%s\",\"expires_at\":\"2027-01-01T00:00:00Z\"}"
                          .formatted(token)));
        });
    open("/ui/nodes");

    screen.button("Add node…").click();
    screen.page.getByLabel("Servers").selectOption("node");
    screen.button("Create the command").click();

    assertThat(screen.page.locator("q-add-node pre").textContent())
        .isEqualTo("echo " + token + " | quorate join --token-file -");
    assertThat(requests).containsExactly("{\"role\":\"node\"}");
    assertThat(screen.shoot("join-command").axe()).isEmpty();
  }

  @Test
  void withoutAFreeNodeTheFormLeadsToANewOne() {
    List<String> free = List.of("n4", "n5");
    free.forEach(cluster::killNode);
    try {
      open("/ui/groups/meta");
      Locator change = screen.page.getByLabel("Change members");
      assertThat(change.inputValue()).isEmpty();
      assertThat(screen.page.locator("q-members form button").count()).isZero();
      change.selectOption("replace");
      screen.button("Add node…").waitFor();
      change.selectOption("add");
      screen.button("Add node…").waitFor();
      screen.shootDownTo("q-members form", "no-free-node").button("Add node…").click();
      screen.page.locator("q-add-node dialog[open]").waitFor();
    } finally {
      free.forEach(cluster::startNode);
    }
    screen.open("/ui/").heading("Healthy").waitFor();
  }

  @Test
  void allGroupsGetFiveVotersInADialogWhoseButtonsStayInSight() {
    screen.page.setViewportSize(Screen.WIDE, 800);
    planVoters("5");
    screen.waitForText("will have the voters");

    Locator dialog = screen.page.locator("dialog[open]");
    assertThat(
            (boolean)
                dialog.evaluate("e => e.scrollHeight > e.clientHeight + 100 && e.scrollTop == 0"))
        .isTrue();
    Locator confirmation = screen.page.getByLabel("Type 5 to confirm");
    Locator button = screen.button("Give each group 5 voters");
    assertThat(List.of(confirmation.boundingBox(), button.boundingBox()))
        .allMatch(box -> box.y + box.height < 800);
    assertThat(dialog.innerText()).doesNotContain("Last backup");
    assertThat(screen.shoot("five-voters").axe()).isEmpty();
    confirmation.fill("5");
    button.click();

    assertThat(submittedSteps()).hasSize(6).allMatch(step -> step.getVotersCount() == 5);
  }

  @Test
  void fewerVotersNameTheLastBackupOfTheClusterAndNotATenants() {
    planVoters("1");
    screen.waitForText("Last backup of the cluster: none");
  }

  @Test
  void aRemovalWaitsForItsBackupAndShowsAFailure() {
    open("/ui/groups/meta");
    screen.page.getByLabel("Change members").selectOption("remove");
    screen.button("Review the change…").click();
    screen.page.getByLabel("Type n1 to confirm").fill("n1");
    List<Route> held = screen.holdNext("/admin/v1/backups?tenant=system");
    screen.button("Back up first").click();
    screen.page.waitForCondition(() -> !held.isEmpty());
    assertThat(screen.button("Remove n1 from meta").isDisabled()).isTrue();

    held.get(0)
        .fulfill(new Route.FulfillOptions().setContentType("application/json").setBody(FAILED_JOB));

    screen.waitForText("The backup did not succeed: the file");
    assertThat(screen.shootDialog("backup-first").axe()).isEmpty();
    assertThat(cluster.nodes().changes).noneMatch(CatalogChange::hasChangeMembers);
  }

  @Test
  void aPhonesHeaderIsOneRowWithTheClustersName() {
    screen.page.setViewportSize(360, 780);
    open("/ui/groups");
    screen.page.locator("header .health").waitFor();

    assertThat(screen.page.locator("header").boundingBox().height).isLessThan(60);
    assertThat(screen.page.locator("header").getByText("dev").isVisible()).isTrue();
    assertThat(screen.shootDownTo("h1", "phone-header").axe()).isEmpty();
    assertThat(screen.overflows()).isFalse();
    screen.button("Menu").click();
    screen.button("Sign out").waitFor();
    screen.shootDownTo("h1", "phone-menu").button("Pause").click();
    screen.button("Menu").click();
    screen.waitForText("Paused at");
  }

  @Test
  void theErrorOfATestHasARowOfItsOwn() {
    screen.page.route(
        "**/admin/v1/restores",
        route ->
            route.fulfill(
                new Route.FulfillOptions()
                    .setContentType("application/json")
                    .setBody("{\"items\":[" + FAILED_JOB + "]}")));
    open("/ui/backups");

    assertThat(screen.page.getByText("The test failed: the file").boundingBox().width)
        .isGreaterThan(Screen.WIDE / 2.0);
    assertThat(screen.shootDownTo(".row-note", "failed-test").axe()).isEmpty();
    screen.page.setViewportSize(Screen.NARROW, 780);
    assertThat(screen.shootDownTo(".row-note", "failed-test-narrow").overflows()).isFalse();
  }

  @Test
  void theFocusStaysOnTheButtonThatCreatesASnapshot() {
    open("/ui/groups/g1");
    screen.button("Create snapshot").press("Enter");
    screen.waitForText("Snapshot g1-9 is on");
    screen.button("Create snapshot").waitFor();

    assertThat(screen.focused()).isEqualTo("Create snapshot");
  }

  private void open(String path) {
    screen.open(path).signIn("system", cluster.username(), cluster.password());
  }

  private void planVoters(String count) {
    open("/ui/groups");
    screen.page.getByLabel("Set the voters of all groups").selectOption(count);
    screen.shootDownTo("q-voters form", "voters").button("Review the change…").click();
  }

  private List<WantedMembers> submittedSteps() {
    screen
        .page
        .locator("dialog[open]")
        .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.HIDDEN));
    return cluster.nodes().changes.stream()
        .flatMap(change -> change.getChangeMembers().getStepsList().stream())
        .toList();
  }
}
