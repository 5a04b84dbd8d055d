/** The admin API. {@code AdminRoutes} mounts the actions of the subpackages. */
package io.quorate.gateway.admin;
