/** Admin API routes that manage a tenant's users, roles, sessions and API keys. */
package io.quorate.gateway.identity;
