"""The blocking client, which runs the protocol on threads."""
