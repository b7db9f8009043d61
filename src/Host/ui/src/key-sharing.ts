import { Action } from "./action";
import { call } from "./service-card";

interface Grant { GrantId: string; GranteePrincipal: string; Operations: string[]; Constraints?: object }

async function grantsOf(KeyId: string, GranteePrincipal?: string): Promise<Grant[]> {
  // A key has no more grants than one page can have.
  return (await call<{ Grants: Grant[] }>("kms/ListGrants", { KeyId, GranteePrincipal, Limit: 1000 })).Grants;
}

const line = ({ GranteePrincipal, Operations, Constraints }: Grant) =>
  `${GranteePrincipal.split("/").pop()}: ${Operations.join(", ")}`
  + (Constraints ? ` ${JSON.stringify(Constraints)}` : "");

const policyOf = async (KeyId: string) => (await call<{ Policy: string }>("kms/GetKeyPolicy", { KeyId })).Policy;

/** Who else may work with a key: its grants and its policy. */
export const sharing = (KeyId: string): Action[] => [
  {
    name: "share", fields: { user: "", "operations (default: all cryptographic ones)": "" },
    run: (GranteePrincipal, names) => call("kms/ShareKey",
      { KeyId, GranteePrincipal, Name: "quil", Operations: names.split(/[\s,]+/).filter(Boolean) }),
  }, {
    name: "shares", run: async () => (await grantsOf(KeyId)).map(line).join("\n") || "The key has no grant.",
  }, {
    name: "unshare", fields: { user: "" }, warning: "The user loses all grants for this key.",
    run: async user => {
      // Without a name the list has the grants of all users.
      const grants = user ? await grantsOf(KeyId, user) : [];
      if (grants.length === 0)
        throw new Error("Name a user who has a grant; \"shares\" lists them.");
      for (const { GrantId } of grants)
        await call("kms/RevokeGrant", { KeyId, GrantId });
    },
  }, {
    name: "policy", run: () => policyOf(KeyId),
  }, {
    name: "set policy", warning: "It replaces the present policy, and decides who may use the key.",
    prepare: async () => ({ fields: { "policy, JSON": { lines: await policyOf(KeyId), isRequired: true } } }),
    run: Policy => call("kms/PutKeyPolicy", { KeyId, Policy }),
  },
];
