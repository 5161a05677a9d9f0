// The parts of a target file (see keys.h). Pure; any thread.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/schema/keys.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Types. `allowed` must outlive the result.
ValueType<std::string> a_template(const Allowed& allowed = of_node);
ValueType<std::vector<std::string>> an_argument_list(std::string_view example, const Allowed& allowed = of_node);
ValueType<std::string> a_pattern();             // a regular expression without variables
ValueType<std::string> a_pattern_with_group();  // its first group is the value to extract
ValueType<std::string> a_node_pattern();        // a regular expression with the node's variables
ValueType<std::string> an_http_method();
ValueType<std::string> a_grpc_method();  // as a path: "/kv.Store/Get"
ValueType<std::string> a_url_path();
ValueType<std::string> a_role_name(const Target& target);
ValueType<std::vector<SetupStep>> an_action_step_list(const Allowed& allowed);
ValueType<ResponseField> a_response_field();
ValueType<std::vector<ResponseRule>> a_rule_list(Protocol protocol, const std::vector<std::string_view>& outcomes);
ValueType<ClientTemplates> a_client_section(Protocol protocol);

// Requests to a node. `missing` is the hint if the map specifies none.
void describe_probe(Keys& keys, ProbeSpec& probe, std::string_view missing, std::string_view default_method,
                    const Allowed& allowed = of_node);
void describe_headers(Keys& keys, std::vector<HeaderTemplate>& headers, const Allowed& allowed);  // and `auth`
void describe_ready(Keys& keys, Target& target);
void describe_leader(Keys& keys, LeaderProbe& probe);
void describe_setup_step(Keys& keys, SetupStep& step);
void describe_captures(Keys& keys, std::vector<Capture>& captures);
void describe_change(Keys& keys, ChangeRequest& request);
void describe_members(Keys& keys, MemberRequests& members);
void describe_status(Keys& keys, Target& target);  // after `leader`

void describe_raft_events(Keys& keys, RaftEventsSpec& events);

std::map<std::string, std::string> read_environment(const Setting& setting, const Allowed& allowed = of_node);
void describe_own_image(Keys& keys, std::optional<OwnImage>& image, std::string_view help);
void describe_files(Keys& keys, std::vector<NodeFile>& files);

// Groups of top-level keys.
void describe_program(Keys& keys, Target& target);       // image, binary, command
void describe_program(Keys& keys, OtherVersion& other);  // these keys in `upgrade`; `other` has the target's image
void describe_access(Keys& keys, Target& target);        // after `client`
void describe_ports(Keys& keys, Target& target);         // after `member`; also rejects an undeclared ${port.NAME}
void describe_limits(Keys& keys, Target& target);        // after `client` and the timeouts
void describe_topology(Keys& keys, Target& target);      // after all keys that roles and groups replace
void describe_actions(Keys& keys, Target& target);       // after `roles`
void describe_operations(Keys& keys, Target& target);
void describe_test(Keys& keys, Target& target);  // after `client` and `calibration`

// For a target that generates no certificates: rejects ${tls.ca}, ${tls.cert} and ${tls.key}.
void reject_tls_variables(const YamlNode& node);

// Rewrites ${token} as ${captured.token} throughout a target if a step captures `token`, and rejects the long form
// otherwise. The sections therefore need not know the names. In the templates of the client, the request variables,
// such as ${key}, keep their meaning.
YamlNode with_qualified_captures(YamlNode target);

}  // namespace ordeal::harness
