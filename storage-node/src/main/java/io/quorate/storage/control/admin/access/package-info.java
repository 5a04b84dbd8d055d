/** Changes of users, roles, API keys, sessions, issuers and signing keys. Pure. */
package io.quorate.storage.control.admin.access;
