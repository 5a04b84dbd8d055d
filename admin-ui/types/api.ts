// The types of the gateway's responses, for the JSDoc comments of all modules. check-types.sh generates openapi.ts from
// the OpenAPI document in each run.

import type { components, paths } from './openapi';

declare global {
  /** The document's schemas by name, such as `Api['Job']`. */
  type Api = components['schemas'];

  /**
   * The JSON of a successful response, such as `Reply<'GET', '/admin/v1/jobs'>`. The address may have a query, and has
   * `${string}` for each parameter of its path. If it matches no route, the type is `unknown`, which has no members.
   */
  type Reply<Method extends string, Address extends string> = [PathOf<Address>] extends [never]
    ? unknown
    : JsonOf<paths[PathOf<Address>][Lowercase<Method> & keyof paths[PathOf<Address>]]>;
}

/** The document's path that an address matches. */
type PathOf<Address> = {
  [Path in keyof paths]: [Pattern<Path>, WithoutQuery<Address>] extends [WithoutQuery<Address>, Pattern<Path>]
    ? Path
    : never;
}[keyof paths];

/** Turns `/jobs/{job}` into `/jobs/${string}`. */
type Pattern<Path> = Path extends `${infer Head}{${string}}${infer Tail}` ? `${Head}${string}${Pattern<Tail>}` : Path;

type WithoutQuery<Address> = Address extends `${infer Path}?${string}` ? Path : Address;

type JsonOf<Operation> = Operation extends { responses: Success<infer Body> } ? Body : unknown;

type Success<Body> = { 200: Json<Body> } | { 201: Json<Body> } | { 202: Json<Body> };

type Json<Body> = { content: { 'application/json': Body } };
