package io.quorate.client.admin;

import java.util.List;

/** The scrubs of a group's replicas. */
public record ScrubList(
    List<ScrubInfo> items,
    @Schema("Members that did not respond in time, or whose release has no scrub")
        List<String> unanswered) {
  public ScrubList {
    items = Lists.copyOrEmpty(items);
    unanswered = Lists.copyOrEmpty(unanswered);
  }
}
