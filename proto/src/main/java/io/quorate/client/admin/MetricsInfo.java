package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Time series of up to a day, on one time axis. */
public record MetricsInfo(
    @Schema(value = "Start of the first interval", format = "date-time") String from,
    @Schema("Length of the interval that each value covers") long stepMs,
    List<Series> series,
    @Schema("Nodes that did not respond in time") List<String> unanswered,
    @Schema(value = "When this gateway's `/metrics` was last scraped", format = "date-time")
        @Nullable String scrapedAt) {
  public MetricsInfo {
    series = Lists.copyOrEmpty(series);
    unanswered = Lists.copyOrEmpty(unanswered);
  }

  /** Without the time of the last scrape. */
  public MetricsInfo(String from, long stepMs, List<Series> series, List<String> unanswered) {
    this(from, stepMs, series, unanswered, null);
  }

  /** One metric of one source. */
  public record Series(
      @Schema("A node's id, a tenant's name, `cluster` or `gateway`") String source,
      @Schema("Such as `writes` (per second) or `sync_p99_ms`") String name,
      @Schema("One value per interval; null: no data") List<@Nullable Double> values) {}
}
