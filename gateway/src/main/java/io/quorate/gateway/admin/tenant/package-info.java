/** Actions on tenants and their definitions. */
package io.quorate.gateway.admin.tenant;
