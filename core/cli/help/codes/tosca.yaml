# The usual cause and the fix of each problem code in core/base/codes/tosca.ts.

TOSCA_FILE:
  cause: >-
    The template file is missing, unreadable or not UTF-8, or its top level is not a YAML map.
  fix: >-
    Check the path, save the file as UTF-8, and begin the file with `tosca_definitions_version:
    tosca_2_0`.

TOSCA_VERSION:
  cause: >-
    The first key of every TOSCA file must be `tosca_definitions_version`, with a supported version.
    Empty files and compose files also cause this error.
  fix: >-
    Put `tosca_definitions_version: tosca_2_0` on the first line, and update any syntax from earlier
    TOSCA versions. Convert a compose file with `khutulun import FILE`.

TOSCA_KEYNAME_UNKNOWN:
  cause: >-
    A key is misspelled or at the wrong indentation level. A common mistake is to write a property
    directly under the node instead of under `properties`.
  fix: >-
    Use one of the keys that the message lists, or move the key under the correct parent.

TOSCA_KEYNAME_DRAFT:
  cause: >-
    The file declares TOSCA 2.0, but uses a key or notation from an earlier version, such as
    `topology_template`.
  fix: >-
    Use the TOSCA 2.0 form that the message suggests, such as `service_template`. See
    reference/tosca.md in the manual.

TOSCA_KEYNAME_MISSING:
  cause: >-
    A definition lacks a required key, most often `type`. A file also needs `service_template` to be
    compiled or deployed.
  fix: >-
    Add the key that the message names, and check its indentation. To check a file that contains
    only types, use `khutulun tosca validate FILE`.

TOSCA_KIND:
  cause: >-
    A key has the wrong form of value, such as a map instead of a list, or no value at all. A
    missing dash or wrong indentation is the usual cause.
  fix: >-
    Write the value in the form that the message names. Remove a key that has no value, or write
    `{}` for an empty map.

TOSCA_NAME:
  cause: >-
    A name is empty, or YAML reads the name as a number, boolean or null.
  fix: >-
    Write a non-empty name, and put names such as `"8080"` or `"true"` in quotes.

TOSCA_NAMED_LIST:
  cause: >-
    In lists such as `requirements` and `policies`, each item must have exactly one key, which is
    its name. Usually the item's settings are indented at the same level as the name.
  fix: >-
    Start each item with `- NAME:`, and indent its settings further than the name.

TOSCA_REQUIREMENT_SHORT:
  cause: >-
    The requirement definition names only a capability type, but TOSCA 2.0 also requires a
    relationship type. This is a warning: Khutulun accepts any relationship type that the capability
    allows.
  fix: >-
    No action is needed to deploy. To remove the warning, write `{ capability: TYPE, relationship:
    TYPE }`.

TOSCA_PROFILE_WITH_TEMPLATE:
  cause: >-
    A top-level `profile` key declares a library of types, which cannot contain a
    `service_template`.
  fix: >-
    To use a profile, move `profile` into an item under `imports`. To define a profile, move the
    service template to a separate file that imports the profile.

TOSCA_IMPORT_FORM:
  cause: >-
    An import has both `url` and `profile`, or neither, or combines `repository` with a profile or
    an absolute URL.
  fix: >-
    Write either `- profile: NAME` or `- url: PATH`. Use `repository` only with a relative path.

TOSCA_IMPORT_NOT_FOUND:
  cause: >-
    The imported file does not exist, could not be downloaded, or is not part of the uploaded
    package. Relative paths start at the importing file.
  fix: >-
    Correct the path or URL. Without network access, copy the file next to the template and import
    it by a relative path.

TOSCA_IMPORT_ESCAPES:
  cause: >-
    An import or artifact uses `..` to refer to a file outside its package. A package must contain
    all the files that it uses.
  fix: >-
    Copy the file into the package and correct the path. For shared types, register a profile and
    import the profile by name.

TOSCA_IMPORT_UNUSED:
  cause: >-
    The file uses no definition from this import. This is a warning, and the template still works.
  fix: >-
    No action is needed. Remove the import to clear the warning.

TOSCA_IMPORT_TEMPLATE:
  cause: >-
    An import provides only types, functions and repositories. This is a warning: the nodes in the
    imported file's `service_template` are not deployed.
  fix: >-
    If you need those nodes, copy them into your template or deploy them as a separate service.
    Otherwise, move the shared definitions to a file without a service template.

TOSCA_PROFILE_UNKNOWN:
  cause: >-
    The imported profile is neither built in nor registered. The name must match exactly, including
    the version, as in `org.khutulun:1.1`.
  fix: >-
    Check the name with `khutulun profile list`. Add the profile with `khutulun profile register`,
    or import its file with `url`.

TOSCA_REPOSITORY_UNKNOWN:
  cause: >-
    An import or artifact names a repository that is not defined under `repositories` in the same
    file.
  fix: >-
    Correct the name, or define the repository and its `url` under `repositories`.

TOSCA_NAME_COLLISION:
  cause: >-
    Two imports define the same name, which is an error. If the file itself redefines an imported
    name, the code is a warning and the file's own definition is used.
  fix: >-
    Add `namespace: PREFIX` to one import and refer to its types as `PREFIX:NAME`, or rename one
    definition.

TOSCA_NAMESPACE_UNKNOWN:
  cause: >-
    A name has the form `PREFIX:NAME`, but no import in this file declares that prefix.
  fix: >-
    Correct or remove the prefix, or add `namespace: PREFIX` to the import that defines the type.

TOSCA_TYPE_UNKNOWN:
  cause: >-
    The type name is misspelled, its profile is not imported, or the type is of another kind, such
    as a policy type used for a node.
  fix: >-
    Check the name with `khutulun type list`. For the built-in types, add `- profile:
    org.khutulun:1.1` under `imports`.

TOSCA_TYPE_RESERVED:
  cause: >-
    A definition under `data_types` uses a reserved name, such as `string`, `list` or `map`.
  fix: >-
    Rename the data type. To extend a built-in type, name the built-in type in `derived_from`.

TOSCA_TYPE_CYCLE:
  cause: >-
    Following `derived_from` from this type leads back to the same type. The message lists the types
    in the cycle.
  fix: >-
    Remove or correct `derived_from` in one of the listed types.

TOSCA_VERSION_FORM:
  cause: >-
    The `version` of a type needs at least a major and a minor number, separated by a dot.
  fix: >-
    Write a version such as `"1.0"`, `1.0.2` or `1.0.2.beta-3`. Put a version with only two parts in
    quotes.

TOSCA_DATA_TYPE_FORM:
  cause: >-
    A data type has neither `derived_from` nor any properties, or has a key that its parent type
    does not allow.
  fix: >-
    Either derive the type from an existing type, or define at least one entry under `properties`.
    Remove any key that the message rejects.

TOSCA_DATA_TYPE_INFINITE:
  cause: >-
    A chain of required properties leads back to the same data type, so every value of the type
    would be infinitely deep.
  fix: >-
    Set `required: false` on one property in the listed cycle, or make that property a list.

TOSCA_SCHEMA:
  cause: >-
    A list or map lacks `entry_schema`, another type has `entry_schema` or `key_schema`, or the keys
    of a map are not strings.
  fix: >-
    Give each list and map an `entry_schema`. Use `key_schema` only for maps, with `string` or a
    type derived from `string`.

TOSCA_SCALAR_TYPE:
  cause: >-
    A type for numbers with units has missing or inconsistent units or prefixes, or a property uses
    the abstract type `scalar` directly.
  fix: >-
    Use a data type that derives from `scalar` and defines `units`. Correct the key that the message
    names.

TOSCA_REFINEMENT:
  cause: >-
    A definition overrides an inherited definition with an unrelated type. An override may only make
    the type more specific.
  fix: >-
    Keep the inherited type, or use a type that derives from it. If you need an unrelated type, add
    a definition with a new name.

TOSCA_REQUIRED_REFINED:
  cause: >-
    A derived type sets `required: false` on a property or parameter that its parent requires. TOSCA
    allows only the opposite change.
  fix: >-
    Remove `required: false`. To let templates omit the value, add a `default`.

TOSCA_DEFAULT_OPTIONAL:
  cause: >-
    TOSCA does not allow `default` together with `required: false`. If the property also has a fixed
    value, the code is only a warning and the default is ignored.
  fix: >-
    Remove `required: false` to keep the default: users can still omit the value. Remove `default`
    if the value should stay undefined. If a derived type adds a default to an optional property,
    write `required: true` beside the default.

TOSCA_FIXED:
  cause: >-
    The type sets this value with `value`, or maps this output, and templates and derived types
    cannot override either.
  fix: >-
    Remove the assignment. If you maintain the type and want to allow overrides, replace `value`
    with `default`.

TOSCA_PARAMETER:
  cause: >-
    A parameter uses `value` or `mapping` in a place that does not allow it. Inputs of an operation
    take values, and outputs of an operation map to attributes.
  fix: >-
    Remove or replace the key that the message names. Write an output mapping as `[ SELF, ATTRIBUTE
    ]`.

TOSCA_VALID_LIST:
  cause: >-
    A derived definition allows a type that the inherited list of valid types excludes. A derived
    definition may only narrow that list.
  fix: >-
    List only the inherited types or types derived from them, or extend the list in the parent type.

TOSCA_NOT_REFINING:
  cause: >-
    A property, attribute or interface is introduced in a place that can only adjust existing
    definitions, such as a capability definition in a node type.
  fix: >-
    Correct the name if it is misspelled. Otherwise, define the element in the type that the message
    names, or in a type derived from it.

TOSCA_REQUIREMENT_DEFINITION:
  cause: >-
    No target could ever fulfill the requirement, because its node, capability and relationship
    types are incompatible.
  fix: >-
    Compare the types with `khutulun type show TYPE`. Choose compatible types, or change their lists
    of valid types.

TOSCA_COUNT_RANGE:
  cause: >-
    A requirement's `count_range` is not a valid pair of bounds, or is wider than the inherited
    range. The code is also used if a derived requirement changes an inherited capability name.
  fix: >-
    Write `[ MIN, MAX ]` with non-negative integers inside the inherited range. `MAX` can be
    `UNBOUNDED`. Keep an inherited capability name unchanged.

TOSCA_INTERFACE_TYPE:
  cause: >-
    An interface type only declares operations. The type cannot have implementations, output
    mappings, or values that read a node's properties or attributes.
  fix: >-
    Move the element to the `interfaces` section of a node type, relationship type or template.

TOSCA_OPERATION_UNKNOWN:
  cause: >-
    The template or type uses an operation or notification that the interface type does not declare.
  fix: >-
    Use one of the names that the message lists, or declare the operation in a derived interface
    type.

TOSCA_ARTIFACT:
  cause: >-
    The artifact has a `checksum` but no `checksum_algorithm`, so Khutulun cannot verify the file.
  fix: >-
    Add the algorithm that produced the checksum, such as `checksum_algorithm: sha256`.

TOSCA_ARTIFACT_FILE:
  cause: >-
    The artifact's file is missing, could not be downloaded or unpacked, or does not match its
    checksum. An unsupported checksum algorithm causes a warning, and the file is not verified.
  fix: >-
    Check the path, which is relative to the file that defines the artifact, or download the file
    again. Update the checksum from `sha256sum FILE` only if you trust the changed file.

TOSCA_PLAYBOOK:
  cause: >-
    Khutulun executes an operation's file on the instance's host, so a playbook needs a `#!` line.
    `tosca validate` warns, and a plan refuses the playbook unless the service already has it.
  fix: >-
    Install Ansible on the hosts, and start the playbook with the line in the message. Each play
    needs `hosts: all`, because Ansible skips other groups. Inputs are environment variables.

TOSCA_IMPLEMENTATION_PATH:
  cause: >-
    An operation's `implementation` matches none of the node's artifacts. This is a warning:
    Khutulun treats the name as a file path.
  fix: >-
    No action is needed if you meant a file. Otherwise, correct the name, or define the artifact
    under `artifacts`.

TOSCA_TRIGGER:
  cause: >-
    A policy or derived policy type redefines a trigger that it inherits. TOSCA allows only adding
    triggers.
  fix: >-
    Give the new trigger a different name, or remove the redefinition.

TOSCA_FUNCTION_DEFINITION:
  cause: >-
    A custom function has no signatures, or a service template changes a signature that is defined
    outside the service template.
  fix: >-
    Give the function at least one entry under `signatures`. Inside a service template, change only
    the `implementation`, or append a new signature.

TOSCA_DIRECTIVE:
  cause: >-
    A node or requirement has an invalid entry under `directives`. As a warning, the code means that
    a node's `node_filter` is ignored because the node lacks the `select` directive.
  fix: >-
    Use `create`, `select` or `substitute` for nodes, and `internal` or `external` for requirements.
    Add `directives: [ select ]` to a node that needs its filter.

TOSCA_COUNT:
  cause: >-
    A `count` is negative, is not an integer, depends on a relationship, or would create more nodes
    than the limit allows.
  fix: >-
    Use a non-negative integer, given directly or through an input or node property. Split a service
    that exceeds the limit into several services.

TOSCA_COPY:
  cause: >-
    The `copy` key names a template that does not exist, or a template that uses `copy` itself.
  fix: >-
    Name an existing template that has no `copy` key, or write the definition in full.

TOSCA_UNDEFINED:
  cause: >-
    The template sets a property, requirement or other element that the type does not define. The
    name is usually misspelled or belongs to another type.
  fix: >-
    List the valid names with `khutulun type show TYPE`. Correct or remove the assignment, or define
    the element in a derived type.

TOSCA_VALUE_TYPE:
  cause: >-
    TOSCA does not convert values between types. For example, `8080` is an integer and `"8080"` is a
    string, and a size needs a unit.
  fix: >-
    Write a value of the type that the message names, and put numbers and booleans in quotes if a
    string is required. `khutulun type show TYPE` lists the property types.

TOSCA_VALIDATION:
  cause: >-
    The value has the correct type, but violates a constraint in its definition, such as a range, a
    pattern or a list of allowed values.
  fix: >-
    Choose a value that meets the constraint in the message. If the value comes from an input,
    correct the input.

TOSCA_PROPERTY_MISSING:
  cause: >-
    The type requires this property and has no default for it, and the template assigns no value.
  fix: >-
    Add the property under `properties`, and check its indentation. `khutulun type show TYPE`
    describes the type's properties.

TOSCA_RELATIONSHIP_UNKNOWN:
  cause: >-
    The `relationship` of a requirement is misspelled, or its definition is not imported.
  fix: >-
    Use a relationship type from `khutulun type list`, or a name under `relationship_templates`.
    Omit `relationship` to use the requirement's default type.

TOSCA_TARGET:
  cause: >-
    A requirement names a node, index or capability that does not exist, or uses a node, capability
    or relationship type that the requirement does not accept.
  fix: >-
    Check the target's name, and look up the accepted types with `khutulun type show TYPE`. Name a
    compatible target, or use another requirement.

TOSCA_TARGET_AMBIGUOUS:
  cause: >-
    The target node has several capabilities that could fulfill the requirement, and Khutulun does
    not guess between them.
  fix: >-
    Name the capability in the requirement: `{ node: NODE, capability: NAME }`.

TOSCA_REQUIREMENT_COUNT:
  cause: >-
    The node has more or fewer relationships for this requirement than the type's `count_range`
    allows. Optional assignments do not count toward the minimum.
  fix: >-
    Add or remove entries under `requirements`, or change their `count`, to fit the range in the
    message.

TOSCA_ALLOCATION:
  cause: >-
    A requirement's `allocation` names a property that the target capability lacks, or a property
    that is not numeric.
  fix: >-
    Name an integer, float or scalar property of the target capability. `khutulun type show TYPE`
    lists the properties.

TOSCA_ALLOCATION_EXCEEDED:
  cause: >-
    The requirements together allocate more of a capability's property than the target node
    provides. The message lists the allocations.
  fix: >-
    Raise the property on the target, reduce the allocations, or point some requirements at another
    target.

TOSCA_GROUP:
  cause: >-
    A group's `members` or a policy's `targets` includes an unknown name or a type that is not
    allowed, or a group contains itself.
  fix: >-
    List existing node templates or groups of the allowed types, and remove any circular membership.
    Use node names such as `web`, not instance names such as `web-0`.

TOSCA_WORKFLOW:
  cause: >-
    A workflow step or activity is invalid, or refers to a target, step, operation, input or
    workflow that does not exist.
  fix: >-
    Correct the element at the reported position, then check the template with `khutulun tosca
    validate FILE`.

TOSCA_INPUT:
  cause: >-
    You passed an input that the template does not declare, or omitted an input whose value the
    template needs.
  fix: >-
    Check the names under `inputs` in the template. Pass each missing value with `--input
    NAME=VALUE`, or give the input a `default`.

TOSCA_INPUT_NOT_SECRET:
  cause: >-
    The name of an input suggests a password, token or key. Unless the input is marked as secret,
    plans, the history and service views show its value.
  fix: >-
    Add `metadata: { khutulun.secret: true }` to the input, or store the value with `khutulun secret
    set`. If the value may be shown, write `khutulun.secret: false`.

TOSCA_CALL_MALFORMED:
  cause: >-
    A key that begins with `$` is a function call, and must be the only key in its map. Wrong
    indentation often adds other keys to that map.
  fix: >-
    Move the other keys out of the map. For a literal key that begins with `$`, write `$$` instead.

TOSCA_FUNCTION_UNKNOWN:
  cause: >-
    A key or string that begins with `$` is read as a function call, but the function is neither
    built in nor defined. A shell variable such as `$HOME` can cause this error.
  fix: >-
    Correct the function's name, or define the function under `functions`. For literal text, double
    the first dollar sign, as in `$$HOME`.

TOSCA_ARGUMENTS:
  cause: >-
    A function call has too many or too few arguments, or an argument of the wrong type. TOSCA does
    not convert arguments, for example from integers to strings.
  fix: >-
    Pass the arguments that the message describes. Write several arguments as a list, as in `{
    $get_property: [ SELF, NAME ] }`.

TOSCA_INPUT_UNDECLARED:
  cause: >-
    `$get_input` refers to a name that is missing from the `inputs` section.
  fix: >-
    Correct the name, or declare the input with a `type` under `inputs`.

TOSCA_PATH:
  cause: >-
    A path in a function such as `$get_property`, or in an output mapping, refers to a node,
    relationship, property, key or index that does not exist.
  fix: >-
    Correct the part of the path that the message names. A simple path is `[ SELF, NAME ]` or `[
    NODE, NAME ]`, and `khutulun type show TYPE` lists the names.

TOSCA_CONTEXT:
  cause: >-
    `$value` works only in validation clauses, `$node_index` only in values of a node, and
    `$relationship_index` only in values of a requirement.
  fix: >-
    Move the call to a supported place, or read the value with `$get_property` or `$get_input`.

TOSCA_EVALUATION:
  cause: >-
    The arguments have valid types, but the function cannot compute a result, for example because of
    a division by zero or an invalid regular expression.
  fix: >-
    Correct the arguments or inputs that the message shows. Patterns use RE2 syntax, which has no
    lookaround and no backreferences.

TOSCA_EVALUATION_CYCLE:
  cause: >-
    A value, a node's count, or the choice of a requirement's target depends on itself, directly or
    through other values.
  fix: >-
    Replace one expression in the cycle with a literal value or an input. For requirements, name one
    target explicitly instead of using a node filter.

TOSCA_VARIABLE:
  cause: >-
    A node has `auto_environment: true`, and a `{{NAME}}` in its properties names no variable, or
    two of the nodes that it requires, such as `my-db` and `my_db`, map to the same variable name.
  fix: >-
    Use one of the variables that the message lists, or rename a node. To pass the text `{{NAME}}`
    to the program, write `{{!NAME}}`.

TOSCA_SOURCE_FOLDER:
  cause: >-
    A `SourceFolder` is on a node that is not a `Process`, or a node has two of them. Or a property
    names an unknown `Package` node or a path outside the folder, or depends on an attribute.
  fix: >-
    Correct the artifact. `khutulun type show SourceFolder` describes its properties.

TOSCA_UNFULFILLED:
  cause: >-
    A mandatory requirement has too few targets that match its type, filter and allocation. During
    validation, this can be a warning, because a node outside the service might match.
  fix: >-
    Add a matching node, name the target explicitly, or relax the filter. If the relationship is not
    essential, set `optional: true` in the requirement. See deploy/connections.md in the manual.

TOSCA_FILTER_WAITS:
  cause: >-
    A `node_filter` reads an attribute that has no value before the deploy. For a node with
    `select`, this is an error. For a requirement, this is a warning: Khutulun picks a target and
    checks the filter at run time.
  fix: >-
    Filter by properties instead of attributes, or give the attribute an initial value. The warning
    needs no action if the chosen target is correct.

TOSCA_SEARCH_BUDGET:
  cause: >-
    Many requirements compete for targets with limited capacity, and Khutulun stopped before it had
    tried all combinations. A valid assignment may still exist.
  fix: >-
    Name the targets of some requirements explicitly, or narrow their node filters.

TOSCA_SELECT:
  cause: >-
    A node template with `directives: [ select ]` refers to an existing node, but no node has the
    required type and matches the filter.
  fix: >-
    Add a matching node or correct the filter. To create the node if none matches, add `create` to
    the directives.

TOSCA_SUBSTITUTE:
  cause: >-
    A node with `directives: [ substitute ]` needs a registered template that implements its type.
    No such template exists, or all candidates were rejected for the listed reasons.
  fix: >-
    Use `khutulun template register` to add a template whose `substitution_mappings` has the node's
    type as `node_type`. If a candidate exists, check its `substitution_filter`.

TOSCA_SUBSTITUTION:
  cause: >-
    An entry under `substitution_mappings` does not fit the node type or the template's contents, or
    a required input has no mapped property.
  fix: >-
    Correct or remove the mapping that the message names. Map a property to each required input, or
    give the input a default.

TOSCA_SUBSTITUTION_DEPTH:
  cause: >-
    A substituting template contains another node that must be substituted, and the chain exceeds
    the depth limit. Usually a template substitutes one of its own nodes, directly or indirectly.
  fix: >-
    Remove the `substitute` directive from the inner node, or give that node a different type.

TOSCA_UNMAPPED:
  cause: >-
    A node is replaced by a substituting template, but that template does not map the capability or
    requirement that a relationship uses. This is a warning: the relationship does not reach the
    nodes inside that template.
  fix: >-
    If you need the relationship, add the mapping that the message names under
    `substitution_mappings`. Otherwise, no action is needed.

TOSCA_KEYWORD_NAME:
  cause: >-
    A node template is named `SELF`, `SOURCE`, `TARGET`, `RELATIONSHIP`, `CAPABILITY` or `ALL`. This
    is a warning: functions read the name as a keyword and cannot refer to the node.
  fix: >-
    Rename the node template. No action is needed if no function refers to the node.

TOSCA_LIMIT:
  cause: >-
    A type has too many ancestors, or default values are nested too deeply. The message states the
    limit.
  fix: >-
    Shorten the chain of `derived_from`, or remove one of the nested defaults.

TOSCA_ARCHIVE:
  cause: >-
    The template archive (CSAR) is truncated, damaged, too large, in an unsupported format, or has
    an entry that is not allowed.
  fix: >-
    Download or pack the archive again. You can also unpack the archive and give the path of its
    main template file.

TOSCA_ARCHIVE_META:
  cause: >-
    The archive's `TOSCA.meta` file has an invalid line, or a missing or unsupported value.
  fix: >-
    Correct the reported line, using the form `Name: value`, and pack the archive again.

TOSCA_ARCHIVE_ENTRY:
  cause: >-
    `TOSCA.meta` names a file that is not in the archive. Without such an entry, the archive needs
    exactly one YAML file at its top level.
  fix: >-
    Set `Entry-Definitions` in `TOSCA.meta` to the path of the main template, include every file
    that `TOSCA.meta` names, and pack the archive again.
