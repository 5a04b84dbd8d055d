/** Actions on issuers, signing keys and audit logs. */
package io.quorate.gateway.admin.access;
