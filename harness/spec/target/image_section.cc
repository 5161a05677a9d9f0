// The keys of a target that select its program: `binary` and `command`, or `image`.

#include <fmt/format.h>

#include <limits>

#include "harness/spec/schema/plain_text.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

std::string path_in_image(const Setting& setting, const std::string& path) {
  if (!path.starts_with('/') || path.find("${") != std::string::npos)
    refuse(setting, fmt::format("\"{}\" is not an absolute path in the image, such as /var/lib/db", quotable(path)));
  return path;
}

void describe_image(Keys& keys, std::string& path, ImageSpec& image) {
  keys.add(
      "path", path, a_template(of_no_node),
      "OCI layout, OCI archive, `docker save` archive, or root directory that you own; ordeal does not pull images",
      {.required = true, .shorthand = true});
  image.tag.clear();  // `upgrade` keeps only the other settings of the target's image
  keys.add("tag", image.tag, a_string(), "Image to use if the layout or archive has several");
  keys.add("user", image.user, an_integer(0, std::numeric_limits<int>::max()), "Numeric user and group of the node",
           {.by_default = "the image's `USER`, or 1000 if that is root"});
  const auto volume = a_string([](const Setting& item) { return path_in_image(item, text_of(item)); });
  keys.add("volumes", image.volumes, a_list(volume, "[/var/lib/db]", Items::any_number),
           "Directories in which the server stores its data; they start with the image's files and permissions",
           {.by_default = "the image's `VOLUME`s"});
  const Given mounts =
      keys.add("mounts", map_shape(a_string()),
               "Files or directories to mount read-only, such as `{/etc/db.conf: \"${node-dir}/db.conf\"}`");
  if (!mounts) return;
  for (const Entry& entry : entries_of(*mounts, "specify paths, such as /etc/db.conf: \"${node-dir}/db.conf\""))
    image.mounts[path_in_image(*mounts, entry.key)] = template_of(setting_of(*mounts, entry), of_node);
}

}  // namespace

void describe_own_image(Keys& keys, std::optional<OwnImage>& image, std::string_view help) {
  OwnImage read;
  if (keys.add_section("image", [&](Keys& inner) { describe_image(inner, read.path, read.spec); }, help)) image = read;
}

void describe_program(Keys& keys, Target& target) {
  ImageSpec image{.default_arguments = !keys.has("command")};
  const auto describe = [&](Keys& inner) { describe_image(inner, target.binary, image); };
  if (keys.add_section("image", describe, "[Container image](#container-images) that the nodes run from")) {
    target.image = image;
    target.command = {"${binary}"};
  }
  keys.add("binary", target.image ? target.image->program : target.binary, a_template(of_no_node),
           "Program that each node runs; a path, or a name to look up next to `ordeal` and then on `PATH`",
           {.by_default = "required without `image`", .needed = !target.image});
  keys.add("command", target.command, an_argument_list(R"(["${binary}", "--id=${id}"])"),
           "Command that starts a node, such as `[\"${binary}\", ...]`; no shell is involved",
           {.by_default = "required without `image` or `roles`", .needed = !target.image && !keys.has("roles")});
}

void describe_program(Keys& keys, OtherVersion& other) {
  ImageSpec unused;
  ImageSpec& image = other.image ? *other.image : unused;
  const auto describe = [&](Keys& inner) { describe_image(inner, other.binary, image); };
  keys.add_section(
      "image", describe,
      "Alternate [image](#container-images); `user`, `volumes` and `mounts` default to those of the target");
  keys.reject_key_if(!other.image, "requires a target that runs from an image; use binary instead");
  keys.add("binary", other.image ? image.program : other.binary, a_template(of_no_node),
           "Alternate executable, which `${binary}` then refers to");
  if (keys.add("command", other.command, an_argument_list(R"(["${binary}", --new])"),
               "Replacement for the target's command"))
    image.default_arguments = false;
}

}  // namespace ordeal::harness
