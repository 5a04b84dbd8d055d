"""The asyncio client, which runs the protocol in tasks."""
