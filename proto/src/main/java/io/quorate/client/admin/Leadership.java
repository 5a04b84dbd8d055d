package io.quorate.client.admin;

/** A group's leader after a transfer. */
public record Leadership(String groupId, @Schema("The leader's node id") String leader) {}
