package io.epona.server.http;

import io.epona.broker.users.User;
import io.epona.broker.users.Users;

/**
 * The authenticated sender of a request, with the users and permissions in force.
 *
 * @param user null for an anonymous caller
 */
public record HttpCaller(User user, Users users) {}
